import{a as H}from"./chunk-VFV34IHV.js";import{A as b,B as ae,C as ie,D as oe,F as le,G as de,H as T,I as U,J as ce,K as B,L as me,N as pe,a as R,b as h,c as k,d as S,e as u,f as d,g as M,h as V,i as O,j as F,k as y,l as j,m as z,n as x,o as L,p as X,q as Q,r as Y,s as Z,t as ee,u as _,v as te,w as m,x as E,y as re,z as ne}from"./chunk-FPG73IW4.js";import{a as $}from"./chunk-LKEMASYK.js";import{a as se}from"./chunk-JRYGKORM.js";import{F as v,G as w,J as D,N,b as K,c as n,f as l}from"./chunk-GWUVIPXX.js";var xe=/(\*\*[^*\n]+\*\*|\*[^*\s][^*\n]*\*|\[[^[\]\n]+\]\([^()\s]+\))/,A=/^\s*(?:[-*]|\d+\.)\s+/;function ge(e,t){let r=a=>a.split(xe).map((s,o)=>{if(o%2===0)return u(s);if(s.startsWith("**"))return n`<strong>${u(s.slice(2,-2))}</strong>`;if(s.startsWith("*"))return n`<em>${u(s.slice(1,-1))}</em>`;let[c="",p=""]=s.slice(1,-1).split("](");return M(p,u(c),()=>t(p))}),i=[];for(let a of e.split(/\r?\n/)){let s=i.at(-1);a.trim()!==""&&s?.[0]?.trim()&&A.test(s[0])===A.test(a)?s.push(a):i.push([a])}return n`<div class="stack tight">${i.filter(([a])=>a?.trim()).map(a=>{let[s=""]=a;if(!A.test(s))return n`<p class="prose" dir="auto">${r(a.join(`
`))}</p>`;let o=a.map(c=>n`<li>${r(c.replace(A,""))}</li>`);return/^\s*\d/.test(s)?n`<ol class="bullets" dir="auto">${o}</ol>`:n`<ul class="bullets" dir="auto">${o}</ul>`})}</div>`}function ve(e){let{key:t,id:r,field:i,label:a,title:s}=$(e)?e:{key:e},o=h(t??r??i??a);return{key:o,label:h(a??s)||S(o)}}var C=(e,t,r)=>Array.isArray(e.source)?e.source[t.findIndex(i=>i.key===r)]:Object.hasOwn(e.fields,r)?e.fields[r]:e.fields[r.toLowerCase()];function De(e,t){let[r,i]=[k(e),k(t)];return r!==void 0&&i!==void 0?r-i:h(e).localeCompare(h(t))}function Oe(e,{key:t,label:r},i){let a=e.recall("order"),s=()=>{e.remember("order",{key:t,down:a?.key===t&&!a.down}),e.raise("sort",t)};return n`<th scope="col" class=${i?"numeric":""} aria-sort=${a?.key===t?a.down?"descending":"ascending":l}>
    ${e.flag("sortable")?n`<button type="button" class="opener" @click=${s}>${d(r)}</button>`:d(r)}</th>`}function je(e,t){let r=e.list("selected"),i=()=>{let a=r.includes(t.id)?r.filter(s=>s!==t.id):e.get("selection")==="single"?[t.id]:[...r,t.id];e.set("selected",a),e.raise("select",a)};return n`<td><div class="row nowrap"><input type="checkbox" aria-label="Select ${j(t.source)}" .checked=${se(r.includes(t.id))} @change=${i} />
    <button type="button" class="small" aria-label="Open ${j(t.source)}" @click=${()=>e.raise("open",t.id)}>Open</button></div></td>`}function ze(e,t,r){let i=(a,s)=>n`<button type="button" class="small" ?disabled=${s<1||s>r} @click=${()=>{e.set("page",s),e.raise("table.page",s)}}>${a}</button>`;return r>1?n`<div class="row aside">${i("Previous",t-1)}<span class="muted">Page ${t} of ${r}</span>${i("Next",t+1)}</div>`:l}var ue=e=>{let t=y(e.get("rows")),r=e.list("columns").length>0?e.list("columns").map(ve):Y(e.list("rows")),i=e.recall("order");i&&t.sort((g,f)=>De(C(g,r,i.key),C(f,r,i.key))*(i.down?-1:1));let[a,s]=[Math.max(1,e.number("pageSize")??t.length),Math.max(t.length,e.number("total")??0)],o=Math.ceil(s/a),c=Math.max(1,Math.min(o,e.number("page")??1)),p=s>t.length?t:t.slice((c-1)*a,c*a),W=r.map(({key:g})=>t.length>0&&t.every(f=>k(C(f,r,g))!==void 0)),J=!["","none"].includes(e.string("selection")),I=e.get("action");return n`<div class="scroll" role="group" aria-label="Table of ${r.map(({label:g})=>g).join(", ")}" tabindex="0"><table>
      <thead><tr>${r.map((g,f)=>Oe(e,g,W[f]===!0))}${J?n`<th scope="col">Select</th>`:l}</tr></thead>
      <tbody>${p.map(g=>n`<tr>${r.map(({key:f},ke)=>n`<td class=${W[ke]?"numeric":""}>${Z(f,C(g,r,f))}</td>`)}${J?je(e,g):l}</tr>`)}</tbody>
    </table></div>
    ${$(I)||o>1?n`<div class="row">${$(I)?n`<button type="button" class="small" @click=${()=>e.act("table.action",{ids:e.list("selected")})}>${d(h(I.label)||"Apply")}</button>`:l}${ze(e,c,o)}</div>`:l}`};var fe=e=>w(e)?v(e):l,q=e=>te(e,["status","provenance","scope"],[]),P=e=>e.string("gap")||e.string("spacing")||l,he=e=>t=>{let r=["live","ask","dashed"].find(i=>i===t.get("tone"));return b(t,{title:t.string("title"),aside:q(t),style:r},n`${z(t.get("fields"))}${m.slot(t,["children"])}
    ${e==="card"&&t.handles("open",!1)?L(t,"open"):l}`,e)},Le=e=>b(e,{aside:q(e)},n`${m.tiles(e,["fields"],[])}
  <div class="grid" data-columns=${e.number("columns")??3} data-gap=${P(e)}>${e.children("children").map(t=>n`<div class="stack">${t}</div>`)}</div>`,"plain"),we=e=>{let t=V(e.string("tone"))==="bad"?"danger":{primary:"primary",ink:"primary",ghost:"quiet"}[e.string("variant")];return n`<button type="button" class="${typeof t=="string"?t:""} ${e.get("size")==="sm"?"small":""}" ?disabled=${e.flag("disabled")||e.flag("busy")} aria-busy=${e.flag("busy")}
    @click=${()=>e.act("action")}>${e.flag("busy")?n`<span class="spinner"></span>`:fe(e.string("icon"))}${d(e.string("label"))}${fe(e.string("trailingIcon"))}</button>`},Se=e=>{let[t,r]=[e.string("icon"),u(e.string("ariaLabel"))];return n`<button type="button" aria-label=${r} title=${r} @click=${()=>e.act("action")}>${w(t)?v(t):r}</button>`},Me=e=>n`<button type="button" class="chip ${e.flag("dashed")?"dashed":""}" aria-pressed=${e.flag("selected")} ?disabled=${e.flag("disabled")}
  @click=${()=>e.raise("select",e.string("label"))}>${d(e.string("label"))}${e.string("seat")?D(d(e.string("seat"))):l}</button>`,Te=e=>{let t=[e.string("label"),e.string("seat")&&`seat ${e.string("seat")}`,e.string("presence")].filter(Boolean).join(", ");return n`<span class=${e.flag("ring")?"ringed":""} role="img" aria-label=${u(t)} title=${u(t)}>${X(e.string("label"),e.string("presence"),e.string("size"))}</span>`},Ae=e=>{let t=e.string("name");return n`<span class=${e.get("tone")==="blue"?"toned accent":""} data-size=${e.string("size")} role="img" aria-label=${u(e.string("label")||t)}>${v(w(t)?t:"info")}</span>`},be=e=>n`<span title=${S(e.string("kind"))||l}>${D(d(e.string("label")),V(e.string("kind")))}</span>`,Ce=e=>n`<p class="prose ${e.get("tone")==="blue"?"toned accent":e.get("tone")==="muted"?"muted":""} ${e.get("variant")==="caption"?"time muted":""}"
  >${d(e.string("text"))}${e.string("provenance")?n` ${O(e.get("provenance"))}`:l}</p>`,Ie=e=>{let t=y(e.get("items"));if(t.length===0)return n`<p class="muted">${d(e.string("empty")||"Nothing here yet.")}</p>`;let r=t.slice(0,e.recall("all")?void 0:Math.max(1,e.number("max")??t.length));return n`${Q(e,r,e.flag("selectable")?["open","select"]:[])}
    ${r.length<t.length?n`<button type="button" class="small" @click=${()=>e.remember("all",!0)}>Show all ${t.length}</button>`:l}`},Ne=e=>{let t=y(e.get("options")),r=Math.max(0,t.findIndex(({id:s})=>s===e.get("value"))),i=s=>{e.set("value",t[s]?.id),e.raise("select",t[s]?.id)},a=s=>{let o=s.currentTarget,c=+(s.key==="ArrowRight")-+(s.key==="ArrowLeft"),p=(r+(o.matches(":dir(rtl)")?-c:c)+t.length)%t.length;c!==0&&(i(p),o.querySelectorAll("button")[p]?.focus())};return t.length===0?e.children("panels"):n`<div class="tabs" role="tablist" @keydown=${a}>${t.map((s,o)=>n`<button type="button" role="tab" id="${e.uid}-${o}" aria-selected=${o===r} tabindex=${o===r?0:-1}
    @click=${()=>i(o)}>${d(j(s.source))}</button>`)}</div><div class="stack" role="tabpanel" aria-labelledby="${e.uid}-${r}">${e.children("panels")[r]}</div>`},Re=e=>b(e,{title:e.string("title"),aside:q(e)},n`${m.note(e,["description"],[])}${m.thread(e,["conversation"],[])}
  ${ie(e,e.list("fields"),e.string("submit_label")||"Send",t=>e.emit(e.string("submit_event")||"form.submit",{values:t}),L(e,"form.later"))}`),Ve=e=>n`${E(e,["value",e.number("max")===void 0?"steps":"max","min","unit","label"],[])}
  ${R(e.get("stepLabels"))?l:ee(y(e.get("stepLabels")),e.number("value")??0)}`,_e=e=>n`${E(e,["value","max","min","unit","label"],[])}${m.note(e,["caption"],[])}${m.chips(e,["bands"],[])}`,Ee=e=>b(e,{title:"Decisions"},e.list("entries").length===0?n`<p class="muted">Nothing has been decided yet.</p>`:_(e,["entries"],["entry.open"])),Ue=e=>b(e,{title:`Evidence${e.string("kind")&&`: ${e.string("kind")}`}`,lead:n`<span class="toned ${e.string("verified_by")?"good":"neutral"}">${v("shield")}</span>`,aside:e.string("verified_by")?D(n`<bdi>Verified by ${d(e.string("verified_by"))}</bdi>`,"good"):D("Not verified","warn")},n`${z({task:e.get("task"),captured:e.get("captured_at")})}${m.code(e,["ref"],[])}${m.chips(e,["masks"],[])}
  <div class="actions">${L(e,"evidence.open",e.get("ref"))}</div>`),Be=e=>n`<details class="frame card" open><summary>The message behind this</summary><div class="stack">
  ${m.code(e,["event_ref"],[])}${z(e.get("projection"))}
  <div class="actions">${["wiring.verify","wiring.copy"].map(t=>L(e,t,e.get("event_ref")))}</div>
</div></details>`,Pe=e=>{let t=r=>{let[i,a,s]=[r.take(...F),r.take("amount","value","cost"),r.take("provenance")];return n`<li><div class="record"><div class="row"><span class="name">${x(r.label())}</span><span class="muted">${x(i)}</span>${O(s)}
      <strong class="aside">${x(a)} ${x(r.take("currency","unit"))}</strong></div>${r.rest()}</div></li>`};return b(e,{title:"Costs",aside:O(e.get("rule"))},n`<ul class="records">${y(e.get("items")).map(t)}</ul>${m.list(e,["settlements"],[])}`)},qe=e=>R(e.get("previous"))?n`<div class="skeleton" data-shape=${e.string("shape")} role="status" aria-label="Loading">${Array.from({length:Math.min(12,Math.max(1,e.number("lines")??1))},()=>n`<i></i>`)}</div>`:n`<div class="muted" aria-busy="true">${x(e.get("previous"))} ${O(e.get("provenance"))}</div>`,ye=new Map(Object.entries({...oe,...ae,Card:he("card"),Panel:he("well"),Badge:be,Tag:be,Grid:Le,Button:we,IconButton:Se,Chip:Me,Avatar:Te,Icon:Ae,Text:Ce,List:Ie,Table:ue,Tabs:Ne,Form:Re,Progress:Ve,Meter:_e,DecisionLog:Ee,EvidenceCard:Ue,WiringDrawer:Be,CostSplit:Pe,Skeleton:qe,Column:e=>n`<div class="stack" data-gap=${P(e)}>${e.children("children")}</div>`,Row:e=>n`<div class="row" data-gap=${P(e)} data-align=${e.string("align")}>${e.children("children").map(t=>n`<div class="stack">${t}</div>`)}</div>`,ButtonGroup:e=>n`<div class="actions" role="group" aria-label="Actions">${e.children("children")}</div>`,Heading:e=>e.heading(d(e.string("text")),`${["h1","h3"].find(t=>t===e.get("variant"))??"h2"} ${e.get("tone")==="blue"?"toned accent":""}`),Divider:e=>e.string("label")?n`<div class="divider">${d(e.string("label"))}</div>`:n`<hr />`,Link:e=>n`<span>${M(e.string("href"),d(e.string("text")),()=>e.raise("link.open"))}</span>`,RichText:e=>ge(e.string("markdown"),t=>e.raise("link.open",t)),Image:e=>n`${ne(e.mediaURL("src"),e.string("alt"))}${m.code(e,["evidence"],[])}`,KeyValue:e=>z(e.get("pairs")),Spinner:e=>n`<div class="row" role="status"><span class="spinner"></span>${d(e.string("label")||"Working\u2026")}</div>`,Timeline:e=>_(e,["items","now"],[]),Gantt:e=>b(e,{title:"Schedule"},re(e,["rows","now","deadlines","criticalPath"],["task.open"]))}));var G=K`
dd-surface { display: grid; grid-template-columns: minmax(0, 1fr); gap: 0.75rem; min-width: 0; }
.surface, .surface :is(.frame, .well) { display: grid; grid-template-columns: minmax(0, 1fr); gap: 0.75rem; align-content: start; min-width: 0; }
.surface {
  position: relative; overflow-wrap: anywhere;
  .component { display: contents; }
  .stack { gap: 0.75rem; }
  .stack.tight { gap: 0.35rem; }
  button { max-width: 100%; justify-self: start; white-space: normal; }
  :is(ul, ol):not(.bullets) { padding: 0; list-style: none; }
  .bullets { padding-inline-start: 1.2rem; }
  hr { width: 100%; margin: 0; border: 0; border-top: 1px solid var(--line); }
  small, .time { font-size: 0.8125rem; font-weight: 400; }
  small { color: var(--muted); }
  .badge { max-width: 100%; justify-self: start; white-space: normal; }
  .aside { margin-inline-start: auto; }
  .row > * { min-width: 0; max-width: 100%; }
  .row.nowrap > :not(input) { flex: none; }
  .inline { gap: 0.35rem 0.75rem; }
  .eyebrow { color: var(--muted); font-size: 0.75rem; font-weight: 600; }
  .heading { font-size: 0.95rem; font-weight: 600; }
  .heading.h1 { font-size: 1.4rem; line-height: 1.3; }
  .heading.h2 { font-size: 1.1rem; }
  .figure { font-size: 1.35rem; font-weight: 620; font-variant-numeric: tabular-nums; }
  .divider { display: flex; align-items: center; gap: 0.75rem; color: var(--muted); }
  .divider::before, .divider::after { content: ""; flex: 1; border-top: 1px solid var(--line); }

  .frame.card { padding: 1rem; }
  details.frame { display: block; }
  .head { display: flex; flex-wrap: wrap; align-items: center; gap: 0.35rem 0.5rem; }
  .head > .toned { display: inline-flex; }
  .head > .heading { flex: 1 1 6rem; }
  .card.ask { border-inline-start: 3px solid var(--warn); }
  .card.live { border-inline-start: 3px solid var(--good); }
  .dashed { border-style: dashed; border-color: var(--line-strong); box-shadow: none; }
  .raised { box-shadow: 0 6px 20px light-dark(#1018281f, #0008); }
  .well { gap: 0.5rem; padding: 0.75rem; border-radius: var(--radius); background: var(--sunken); }
  .well .badge.neutral { outline: 1px solid var(--line); }
  .well .bar .track { fill: var(--line); }
  .callout { gap: 0.5rem; padding: 0.75rem 0.9rem; border: 1px solid color-mix(in srgb, var(--tone) 30%, transparent); border-radius: var(--radius); background: var(--tint); }
  .callout > .head > .icon { color: var(--tone); }
  .grid { --columns: 3; display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, max(12rem, 100% / var(--columns) - 1rem)), 1fr)); gap: 0.75rem; }
  .grid[data-columns="1"], &[data-door="compact"] .grid { --columns: 1; }
  &:not([data-door="compact"]) { .grid[data-columns="2"] { --columns: 2; } .grid[data-columns="4"] { --columns: 4; } }
  &[data-door="compact"] { .frame.card { padding: 0.8rem; } .actions > .primary { flex: 1 1 auto; } .gantt > li { grid-template-columns: minmax(0, 1fr); } }
  [data-gap="4"] { gap: 4px; } [data-gap="8"] { gap: 8px; } [data-gap="16"] { gap: 16px; }
  [data-align="start"] { align-items: start; } [data-align="end"] { align-items: end; }
  .row > .stack:has(> .component > :is(.frame, label, .gauge, .scroll)) { flex: 1 1 12rem; }

  .records > li { display: flex; flex-wrap: wrap; align-items: center; gap: 0.25rem 0.5rem; padding-block: 0.45rem; }
  .records > li + li { border-top: 1px solid var(--line); }
  .records > li:first-child { padding-top: 0; }
  .records > li:last-child { padding-bottom: 0; }
  .records > li > :is(.record, label) { flex: 1 1 9rem; }
  .record { display: grid; grid-template-columns: minmax(0, 1fr); gap: 0.1rem; min-width: 0; }
  .record > bdi { justify-self: start; }
  .record > .row { gap: 0.1rem 0.5rem; }
  .name { font-weight: 550; }
  .details { display: flex; flex-wrap: wrap; gap: 0 0.9rem; font-size: 0.8125rem; }
  li[aria-current="true"] { padding-inline-start: 0.6rem; border-inline-start: 3px solid var(--accent); }
  .opener { min-height: 1.5rem; padding: 0; border: 0; background: none; color: var(--accent); font: inherit; text-align: start; }
  .opener:hover { text-decoration: underline; }
  .numbered { counter-reset: place; }
  .numbered > ul > li::before { content: counter(place); counter-increment: place; color: var(--muted); }
  .chip, .pills > label { display: inline-flex; align-items: center; gap: 0.4rem; min-height: 1.75rem; padding: 0.1rem 0.7rem; border: 1px solid var(--line-strong); border-radius: 1rem; background: var(--surface); font-weight: 400; }
  span.chip { min-height: 0; border-color: var(--line); background: var(--sunken); font-size: 0.8125rem; }
  .chip[aria-pressed="true"], .pills > label:has(:checked) { border-color: var(--accent); background: var(--accent-tint); color: var(--accent); }
  .options { display: grid; gap: 0.25rem; }
  .pills { display: flex; flex-wrap: wrap; gap: 0.4rem; }
  .pills > label { min-height: 2.25rem; cursor: pointer; }
  label.choice > .record { flex: 1 1 auto; }
  input[type="range"] { padding: 0; accent-color: var(--primary); }
  input[role="switch"] { width: 2.25rem; min-height: 1.25rem; padding: 0; border-radius: 1rem; appearance: none; cursor: pointer; }
  input[role="switch"]::before { content: ""; display: block; width: 0.9rem; height: 0.9rem; margin: 0.1rem; border-radius: 50%; background: var(--muted); }
  input[role="switch"]:checked { border-color: var(--primary); background: var(--primary); }
  input[role="switch"]:checked::before { margin-inline-start: auto; background: var(--on-primary); }
  .actions:has(> :not(.small)) > .small { align-self: stretch; }
  .marks { justify-content: space-between; }
  .write > input { flex: 1 1 10rem; width: auto; }
  .tabs { display: flex; flex-wrap: wrap; border-bottom: 1px solid var(--line); }
  .tabs > button { border: 0; border-radius: 0; background: none; color: var(--muted); }
  .tabs > [aria-selected="true"] { box-shadow: 0 2px 0 var(--accent); color: var(--accent); }
  :is(th, td) { text-align: start; vertical-align: baseline; overflow-wrap: normal; }
  :is(th, td):is(:first-child, :last-child) { padding-inline: 0.75rem; }
  tr > :is(th, td):first-child { padding-inline-start: 0; }
  tr > :is(th, td):last-child { padding-inline-end: 0; }
  .numeric { text-align: end; }
  [aria-sort="ascending"]::after { content: "↑" / ""; } [aria-sort="descending"]::after { content: "↓" / ""; }
  .change { display: inline-flex; flex-wrap: wrap; gap: 0.4rem; }
  del, ins { padding-inline: 0.3rem; border-radius: 4px; }
  del { background: var(--bad-tint); color: var(--bad); }
  ins { background: var(--good-tint); color: var(--good); text-decoration: none; }

  .avatar { position: relative; display: inline-grid; flex: none; place-items: center; width: 2.5em; height: 2.5em; border-radius: 50%; background: var(--tint); color: var(--tone); font-size: 0.75rem; font-weight: 650; }
  .avatar:is([data-size="xs"], [data-size="sm"]) { font-size: 0.65rem; }
  .avatar:is([data-size="lg"], [data-size="xl"]) { font-size: 1.1rem; }
  .avatar > i { position: absolute; inset-block-end: 0; inset-inline-end: 0; width: 0.8em; height: 0.8em; border: 2px solid var(--surface); border-radius: 50%; background: var(--tone); }
  .ringed > .avatar { outline: 2px solid var(--tone); outline-offset: 1px; }
  [data-size="24"] > .icon { width: 1.5rem; height: 1.5rem; }
  .people, .steps { display: flex; flex-wrap: wrap; gap: 0.5rem 1.1rem; }
  :is(.people, .steps) > li { display: flex; align-items: center; gap: 0.45rem; }
  .marker { display: grid; flex: none; place-items: center; width: 1.5rem; height: 1.5rem; border-radius: 50%; background: var(--tint); color: var(--tone); font-size: 0.75rem; font-weight: 650; }
  [aria-current="step"] { font-weight: 600; }
  .thread, .bars, .gantt { display: grid; grid-template-columns: minmax(0, 1fr); gap: 0.5rem; }
  .thread > li { display: flex; gap: 0.5rem; }
  .bubble { min-width: 0; padding: 0.4rem 0.7rem; border-radius: 10px; border-start-start-radius: 2px; background: var(--sunken); }
  .timeline > li { position: relative; margin-inline-start: 0.3rem; padding-block-end: 0.75rem; padding-inline-start: 1rem; border-inline-start: 2px solid var(--line); }
  .timeline > li:last-child { padding-block-end: 0; border-color: transparent; }
  .timeline > li::before { content: ""; position: absolute; inset-block-start: 0.4rem; inset-inline-start: calc(-0.3rem - 1px); width: 0.6rem; height: 0.6rem; border-radius: 50%; background: var(--tone); }
  .figures { display: flex; flex-wrap: wrap; gap: 0.5rem; }
  .figures > li { display: grid; flex: 1 1 6rem; align-content: start; padding: 0.5rem 0.75rem; border-radius: var(--radius); background: var(--sunken); }
  .gantt .row { row-gap: 0; }
  .gantt > li { display: grid; grid-template-columns: minmax(0, 1fr) minmax(0, 2fr); gap: 0 0.75rem; align-items: start; }
  .bar line.due { stroke: var(--bad); stroke-dasharray: 3 2; }
  .layers { display: flex; flex-wrap: wrap; gap: 0.5rem; }
  .layers > li { display: grid; flex: 1 1 8rem; gap: 0.5rem; align-content: start; }
  .layers .well { gap: 0; border-inline-start: 3px solid var(--tone); }
  .gauge { display: grid; gap: 0.1rem; }
  progress, audio, video { width: 100%; accent-color: var(--primary); }
  .spark { width: 100%; height: 4rem; fill: none; }
  .spark * { stroke: var(--accent); stroke-width: 2; vector-effect: non-scaling-stroke; }
  .spark path { stroke: var(--bad); stroke-width: 1; stroke-dasharray: 4 3; }
  &:dir(rtl) :is(.bar, .spark) { transform: scaleX(-1); }
  .map { width: 100%; max-height: 18rem; border-radius: var(--radius); background: var(--sunken); }
  .map circle { fill: var(--tint); stroke: var(--tone); stroke-width: 1.5; }
  .map text { fill: var(--tone); font-size: 9px; font-weight: 650; text-anchor: middle; }
  .map polyline { fill: none; stroke: var(--accent); stroke-width: 2; stroke-dasharray: 5 3; }
  .map polygon, .masks * { fill: color-mix(in srgb, var(--good) 18%, transparent); stroke: var(--good); vector-effect: non-scaling-stroke; }
  .picture { position: relative; overflow: hidden; border-radius: var(--radius); }
  .picture:has(img) { justify-self: start; }
  .picture img { display: block; max-width: 100%; }
  .absent { display: grid; place-content: center; justify-items: center; gap: 0.3rem; min-height: 7rem; padding: 0.75rem; background: var(--sunken); color: var(--muted); text-align: center; }
  .masks { position: absolute; inset: 0; width: 100%; height: 100%; }
  .masks .opaque { fill: var(--text); }
  .skeleton { display: grid; gap: 0.5rem; }
  .skeleton > i { height: 0.8rem; border-radius: 4px; background: var(--line); }
  .skeleton:is([data-shape="block"], [data-shape="card"]) > i { height: 3rem; }
  .skeleton[data-shape="avatar"] > i { width: 2rem; height: 2rem; border-radius: 50%; }
  .spinner { flex: none; width: 1rem; height: 1rem; border: 2px solid; border-inline-end-color: transparent; border-radius: 50%; }
  @media (prefers-reduced-motion: no-preference) { .spinner { animation: surface-spin 1s linear infinite; } }
  @media (pointer: coarse) { button.chip, .pills > label { min-height: 2.75rem; } }
}
.gallery { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 21rem), 1fr)); gap: 1.5rem; align-items: start; }
.gallery > :is([data-sample="PlanCompare"], [data-sample="TensionCard"], [data-sample="Gantt"], [data-sample="Table"]) { grid-column: 1 / -1; }
@keyframes surface-spin { to { rotate: 1turn; } }
`;G.styleSheet&&document.adoptedStyleSheets.push(G.styleSheet);var Ge=0,We=3e4,$e=class{constructor(t){this.element=t;this.uid=`surface${++Ge}`;this.model=U([],{});this.local=new Map;this.edits=new Map;this.identity="";this.urls=new Map;this.drawn=new Set;this.valuesLeft=0}update(){let{messages:t,tree:r=[],data:i}=this.element;try{let a=t?ce(t):U(r,i);if(!t&&r.length>0&&!a.nodes.has("root"))throw new T("root",'no component has the id "root"');let s=JSON.stringify(t?t.findLast(({createSurface:o})=>o):r);if(s!==this.identity)for(let o of[this.edits,this.local])o.clear();this.identity=s;for(let[o,{value:c,replaced:p}]of[...this.edits])this.edits.delete(o),JSON.stringify(a.data.get(o))===p&&(a.data.set(o,c),this.edits.set(o,{value:c,replaced:p}));this.model=a;return}catch(a){return a instanceof T?a:new T("shape","the surface is malformed")}}enter(t,r){let i=this.edits.has(t)?this.edits.get(t)?.replaced:JSON.stringify(this.model.data.get(t));this.model.data.set(t,r),this.edits.set(t,{value:r,replaced:i})}mediaURL(t){let{media:r}=this.element;return r&&/^(\/[\w~-][\w.~-]*)+$/.test(t)&&!this.urls.has(t)&&(this.urls.set(t,""),r(t).then(i=>{!/^(image\/(png|jpeg|webp|gif)|(audio|video)\/[\w-]+)(;|$)/.test(i.type)||!this.urls.has(t)||(this.urls.set(t,URL.createObjectURL(i)),this.element.requestUpdate())},()=>this.urls.delete(t))),this.urls.get(t)??""}releaseMedia(){for(let t of this.urls.values())URL.revokeObjectURL(t);this.urls.clear()}render(){this.drawn.clear(),this.valuesLeft=We;let t=this.draw("root",1,this.element.level);return n`<div class="surface" data-door=${this.element.door}>${t}${this.valuesLeft<0?N("warn","This is too large to show in full"):l}</div>`}fits(t){return this.valuesLeft-=1+(typeof t=="string"?t.length>>6:0),this.valuesLeft>=0&&(typeof t!="object"||t===null||Object.values(t).every(r=>this.fits(r)))}infer(t){let r=a=>{if(Array.isArray(a)&&a.length>0&&a.every(o=>this.model.nodes.has(h(o))))return"children";let s=B(a,this.model.data);return Array.isArray(s)?"array":$(s)&&k(s)===void 0?"object":"any"},i=Object.keys(t).filter(a=>a!=="id"&&a!=="component").map(a=>({name:a,type:r(t[a])}));return{name:t.component,family:"pack",devices:[],props:i}}draw(t,r,i){let a=this.model.nodes.get(t);if(!a||r>de||this.drawn.has(t))return l;this.drawn.add(t);let s=le.get(a.component)??this.element.extension?.find(({name:o})=>o===a.component);try{if(!this.fits(B(a,this.model.data)))return l;let o=new me(this,a,s??this.infer(a),r,i);return H(`${t} ${a.component}`,n`<div class="component" data-component=${a.component}>${(ye.get(a.component)??pe)(o)}</div>`)}catch{return N("warn",n`${d(a.component)} cannot be shown`,"Its data is malformed.")}}};export{$e as Surface};
