import{a as pe}from"./chunk-PUV56M67.js";import{$ as Ie,A as $,B as he,C as be,D as ye,E as $e,F as ke,G as xe,H as re,I as ve,J as k,K as ne,L as we,M as De,N as x,O as ae,P as Oe,Q as Me,R as Ce,T as H,U as ze,V as X,W as se,X as je,Y as ie,Z as Se,a as N,b as h,c as E,d as U,e as ee,f as W,g as b,h as p,i as G,j as te,k as A,l as q,m as M,n as S,o as J,p as y,q as fe,r as T,s as L,t as R,u as P,v as B,w as C,x as D,y as O,z as _}from"./chunk-7RP66S6C.js";import"./chunk-NWH645AL.js";import{a as I}from"./chunk-V32FL5F2.js";import"./chunk-NXQYB637.js";import{k as ge}from"./chunk-6EMLPBHQ.js";import{c as ue}from"./chunk-RJL5H7DZ.js";import{b as F,c as l,f as m,k as z,l as K,u as j,y as V}from"./chunk-RXPSTJXB.js";var st=2e3;function oe(e){let{id:t,fields:r}=new M(e),[n,a]=[C(r.date??t),C(r.label??r.date??t)];return{id:n?O(n):h(t),label:a?R.format(a):y(e)}}function Ae(e,t){let{id:r,fields:n}=new M(e),a=n.start??n.time??r,i=C(a),s=i?a:n.day,o=i&&(B(a)?"All day":P.format(i));return{index:t,fields:n,id:h(n.id??a),label:o??y(n.label??n.start??n.time??e),hour:i&&_(i),day:s===void 0?void 0:oe(s)}}var Ee=(e,t)=>e===!0||U(e).some(r=>r!==!1&&oe(r).id===t.id);function Te(e,t){let r=t.map(Ae);r.every(({hour:o})=>o!==void 0)&&r.sort((o,d)=>(o.hour??0)-(d.hour??0));let n=[...e.map(oe),...r.flatMap(({day:o})=>o??[])],a=[...Map.groupBy(n,({id:o})=>o).values()].flatMap(o=>o.slice(0,1));a.every(({id:o})=>B(o))&&a.sort((o,d)=>o.id.localeCompare(d.id)),a.length===0&&a.push({id:"",label:"Any day"});let i=Map.groupBy(r,({label:o})=>o);if(a.length*i.size>st)return;let s=[...i].map(([o,d],c)=>({label:o,cells:a.map((g,v)=>{let f=d.find(w=>w.day?.id===g.id)??d.find(w=>!w.day),u=Ee(f?.fields.busy,g);return f&&{row:c,column:v,day:g,slot:f,busy:u,selected:!u&&Ee(f.fields.selected,g)}})}));return{days:a,rows:s}}function Le(e,t){let r=Map.groupBy(t,({slot:n})=>n.index);return e.map(Ae).map(({index:n,fields:a,day:i})=>{let s=(r.get(n)??[]).map(o=>o.day.id);return{...a,selected:i?s.length>0:s}})}var Be=(e,t,r)=>e>=Math.min(t,r)&&e<=Math.max(t,r),Q=(e,{row:t,column:r})=>`${e.uid}-${t}-${r}`;function Ve(e,t,r,n){let a=({row:o,column:d})=>Be(o,r.row,n.row)&&Be(d,r.column,n.column),i=o=>a(o)&&!o.busy?!r.selected:o.selected;if(t.every(o=>i(o)===o.selected))return;let s=t.filter(i);e.set("slots",Le(e.list("slots"),s)),e.emit("availability.paint",{selected:s.map(({day:o,slot:d})=>({day:o.id,slot:d.id}))})}function it(e,t,r){let n=t.filter(c=>c.row===r.row),a=n.filter(({column:c})=>c<r.column).reverse(),i=n.filter(({column:c})=>c>r.column),s=({column:c})=>Math.abs(c-r.column),o=c=>t.filter(g=>g.row===c).sort((g,v)=>s(g)-s(v)),d=e.target.matches(":dir(rtl)");return{ArrowLeft:d?i:a,ArrowRight:d?a:i,ArrowUp:o(r.row-1),ArrowDown:o(r.row+1),Home:n,End:n.toReversed()}[e.key]}function ot(e,t,r,n){let a=d=>{let c=d.altKey||d.metaKey?void 0:it(d,t,r);c&&d.preventDefault(),c?.[0]&&document.getElementById(Q(e,c[0]))?.focus()},i=({pointerType:d,button:c})=>{e.remember("dragged",!1),!(d!=="mouse"||c!==0)&&(e.remember("pressed",r),addEventListener("pointerup",()=>e.remember("pressed",void 0),{once:!0}))},s=({buttons:d})=>{let c=e.recall("pressed");!c||d!==1||(e.remember("dragged",!0),Ve(e,t,c,r))},o=({detail:d})=>{d>0&&e.recall("dragged")||Ve(e,t,r,r)};return l`<button type="button" id=${Q(e,r)} tabindex=${n?0:-1}
    aria-label="${r.day.label} at ${r.slot.label}${r.busy?", busy":""}"
    aria-pressed=${r.selected} aria-disabled=${r.busy}
    @click=${o} @keydown=${a} @pointerdown=${i} @pointerenter=${s}
    @focus=${()=>e.remember("focused",Q(e,r))}
  >${r.busy?"Busy":r.selected?z("check"):m}</button>`}function lt(e){let t=Te(e.list("days"),e.list("slots"));if(!t||!e.affords(t.days.length*t.rows.length))return V("warn","There are too many days and times to show");let r=t.rows.flatMap(s=>s.cells).filter(s=>s!==void 0);if(r.length===0)return l`<p class="muted">There are no times to choose from yet.</p>`;let n=r.find(s=>Q(e,s)===e.recall("focused"))??r[0],a=r.filter(({selected:s})=>s).length,i=s=>s?ot(e,r,s,s===n):l`<span class="sr-only">Not offered</span>`;return l`<div class="scroll availability">
      <table role="grid" aria-label="Days and times">
        <thead><tr><td></td>${t.days.map(({label:s})=>l`<th scope="col">${p(s)}</th>`)}</tr></thead>
        <tbody>${t.rows.map(s=>l`<tr>
          <th scope="row">${p(s.label)}</th>${s.cells.map(o=>l`<td>${i(o)}</td>`)}
        </tr>`)}</tbody>
      </table>
    </div>
    <p class="muted" role="status">
      ${p(a>0?`${ue(a,"time")} chosen.`:"Choose every time that suits you.")}
    </p>`}var Ne=e=>{let t=e.get("source")==="calendar"?j("From your calendar"):m;return x(e,{title:"Availability",aside:t},[lt(e),$(e,"availability.import")])};function Re(e,{id:t,source:r}){let n=()=>{e.remember("selected",JSON.stringify(t)),e.raise("select",t)};return l`<button type="button" class="chip" aria-label="Select: ${y(r)}"
    aria-pressed=${e.recall("selected")===JSON.stringify(t)} @click=${n}>Select</button>`}var Pe=e=>{let t=J(e.get("items"));if(t.length===0)return l`<p class="muted">${p(e.string("empty")||"Nothing here yet.")}</p>`;let r=t.slice(0,e.recall("all")?void 0:Math.max(1,e.number("max")??t.length)),n=e.string("template"),a=e.handles("open",e.flag("selectable")),i=e.flag("selectable")&&e.handles("select"),s=c=>l`<li>
    ${fe(c,he(e,a?"open":void 0,c))}${i?Re(e,c):m}
  </li>`,o=(c,g)=>l`<li class="stack tight">${e.item(n,c.fields,g)}
    ${a||i?l`<div class="actions">
      ${$(e,"open",c.id,y(c.source))}${i?Re(e,c):m}
    </div>`:m}
  </li>`,d=H.has(n)?l`<ul class="stack">${r.map(o)}</ul>`:l`<ul class="records">${r.map(s)}</ul>`;return l`${d}${r.length<t.length?l`<button type="button" class="small" @click=${()=>e.remember("all",!0)}>Show all ${t.length}</button>`:m}`};var dt=/(\*\*[^*\n]+\*\*|\*[^*\s][^*\n]*\*|\[[^[\]\n]+\]\([^()\s]+\))/,Y=/^\s*(?:[-*]|\d+\.)\s+/;function _e(e,t,r){let n=s=>t===""||t===s,a=s=>s.split(dt).map((o,d)=>{if(d%2===0)return b(o);if(o.startsWith("**"))return n("bold")?l`<strong>${b(o.slice(2,-2))}</strong>`:b(o.slice(2,-2));if(o.startsWith("*"))return n("italic")?l`<em>${b(o.slice(1,-1))}</em>`:b(o.slice(1,-1));let[c="",g=""]=o.slice(1,-1).split("](");return n("link")?G(g,b(c),()=>r(g)):b(c)}),i=[];for(let s of e.split(/\r?\n/)){let o=i.at(-1);s.trim()!==""&&o?.[0]?.trim()&&Y.test(o[0])===Y.test(s)?o.push(s):i.push([s])}return l`<div class="stack tight">${i.filter(([s])=>s?.trim()).map(s=>{let[o=""]=s;if(!Y.test(o)||!n("list"))return l`<p class="prose" dir="auto">${a(s.join(`
`))}</p>`;let d=s.map(c=>l`<li>${a(c.replace(Y,""))}</li>`);return/^\s*\d/.test(o)?l`<ol class="bullets" dir="auto">${d}</ol>`:l`<ul class="bullets" dir="auto">${d}</ul>`})}</div>`}function ct(e){let{key:t,id:r,field:n,label:a,title:i}=I(e)?e:{key:e},s=h(t??r??n??a);return{key:s,label:h(a??i)||W(s)}}var Z=(e,t,r)=>Array.isArray(e.source)?e.source[t.findIndex(n=>n.key===r)]:Object.hasOwn(e.fields,r)?e.fields[r]:e.fields[r.toLowerCase()];function mt(e,t){let[r,n]=[E(e)??ee(e),E(t)??ee(t)];return r!==void 0&&n!==void 0?r-n:h(e).localeCompare(h(t))}function pt(e,{key:t,label:r},n){let a=e.recall("order"),i=()=>{e.remember("order",{key:t,down:a?.key===t&&!a.down}),e.raise("sort",t)};return l`<th scope="col" class=${n?"numeric":""} aria-sort=${a?.key===t?a.down?"descending":"ascending":m}>
    ${e.flag("sortable")?l`<button type="button" class="opener" @click=${i}>${p(r)}</button>`:p(r)}</th>`}function ut(e,t){let r=e.list("selected"),n=()=>{let a=r.includes(t.id)?r.filter(i=>i!==t.id):e.get("selection")==="single"?[t.id]:[...r,t.id];e.set("selected",a),e.raise("select",a)};return l`<td><div class="row nowrap"><input type="checkbox" aria-label="Select ${y(t.source)}" .checked=${ge(r.includes(t.id))} @change=${n} />
    ${$(e,"open",t.id,y(t.source))}</div></td>`}function gt(e,t,r){let n=(a,i)=>l`<button type="button" class="small" ?disabled=${i<1||i>r} @click=${()=>{e.set("page",i),e.raise("table.page",i)}}>${a}</button>`;return r>1?l`<div class="row aside">${n("Previous",t-1)}<span class="muted">Page ${t} of ${r}</span>${n("Next",t+1)}</div>`:m}var Fe=e=>{let t=J(e.get("rows")),r=e.list("columns").length>0?e.list("columns").map(ct):$e(e.list("rows")),n=e.recall("order");n&&t.sort((f,u)=>mt(Z(f,r,n.key),Z(u,r,n.key))*(n.down?-1:1));let[a,i]=[Math.max(1,e.number("pageSize")??t.length),Math.max(t.length,e.number("total")??0)],s=Math.ceil(i/a),o=Math.max(1,Math.min(s,e.number("page")??1)),d=i>t.length?t:t.slice((o-1)*a,o*a),c=r.map(({key:f})=>t.length>0&&t.every(u=>E(Z(u,r,f))!==void 0)),g=!["","none"].includes(e.string("selection")),v=e.get("action");return l`<div class="scroll" role="group" aria-label="Table of ${r.map(({label:f})=>f).join(", ")}" tabindex="0"><table>
      <thead><tr>${r.map((f,u)=>pt(e,f,c[u]===!0))}${g?l`<th scope="col">Select</th>`:m}</tr></thead>
      <tbody>${d.map(f=>l`<tr>${r.map(({key:u},w)=>l`<td class=${c[w]?"numeric":""}>${ke(u,Z(f,r,u))}</td>`)}${g?ut(e,f):m}</tr>`)}</tbody>
    </table></div>
    ${t.length===0?l`<p class="muted">Nothing here yet.</p>`:m}
    ${I(v)||s>1?l`<div class="row">${I(v)?l`<button type="button" class="small" @click=${()=>e.act("table.action",{ids:e.list("selected")})}>${p(h(v.label)||"Apply")}</button>`:m}${gt(e,o,s)}</div>`:m}`};var Ke=.5;function We(e){let t=C(e);return t&&B(e)?D(t,1):t}function Ge(e){let t=new M(e),r=t.take("start","at","time","date"),[n,a]=[C(r),We(t.fields.end)];return n&&{source:e,start:n,end:a&&a>n?a:n,allDay:B(r)}}var le=(e,{start:t,end:r})=>e.start<r&&(e.end>t||e.start>=t),Ue=({start:e,end:t})=>new Date(Math.max(+e,+t-1));function qe(e,t){let r=new M(e),[n,a]=[C(r.take("start","from")),We(r.take("end","to"))],i=t.length>0?new Date(Math.min(...t.map(({start:d})=>+d))):new Date,s=n?D(n):D(i,-((i.getDay()+6)%7));if(a&&a>s)return{start:s,end:D(Ue({start:s,end:a}),1)};let o=new Date(Math.max(+s,...t.map(d=>+Ue(d))));return{start:s,end:D(s,7*de({start:s,end:D(o,1)}))}}var de=({start:e,end:t})=>Math.ceil(Math.round((+t-+e)/864e5)/7);function ft(e,t){let r=e.map(i=>{let s=Math.min(i.start<t.start?0:_(i.start),24-Ke),o=Math.max(i.end>=t.end?24:_(i.end),s+Ke);return{entry:i,from:s,to:o,lane:0,lanes:1}}),n=[],a=[];for(let i of r.sort((s,o)=>s.from-o.from)){a.every(o=>o<=i.from)&&([n,a]=[[],[]]);let s=a.findIndex(o=>o<=i.from);i.lane=s<0?a.length:s,a[i.lane]=i.to,n.push(i);for(let o of n)o.lanes=a.length}return r}function Je(e,t,r){return Array.from({length:7},(a,i)=>D(e.start,7*t+i)).filter(a=>a<e.end).map(a=>{let i={start:a,end:D(a,1)},s=d=>d.allDay||d.start<=a&&d.end>=i.end,o=r.filter(d=>le(d,i));return{start:a,whole:o.filter(s),blocks:ft(o.filter(d=>!s(d)),i)}})}var ht=new Intl.DateTimeFormat(void 0,{dateStyle:"medium"}),He=new Intl.DateTimeFormat(void 0,{weekday:"short",hour:"numeric",minute:"2-digit"});function bt({start:e,end:t}){return O(e)===O(t)?P.formatRange(e,t):`${He.format(e)} \u2013 ${He.format(t)}`}function Xe(e,{source:t},r){let n=new M(t),a=[r,n.take("where","place"),n.take(...q),n.state(),n.detail()],[i,s]=[y(t),b(a.map(h).filter(Boolean).join(", "))],o=l`<span class="name">${p(i)}</span> <span>${p(s)}</span>`;return e.handles("event.open")?l`<button type="button" class="event" title="${i}, ${s}"
    @click=${()=>e.raise("event.open",n.id)}>${o}</button>`:l`<div class="event" title="${i}, ${s}">${o}</div>`}function yt(e,t){let r=t.flatMap(d=>d.blocks),n=Math.floor(Math.min(24,...r.map(({from:d})=>d))),a=Math.min(24,Math.ceil(Math.max(n,...r.map(({to:d})=>d)))+1),i=Array.from({length:a-n},(d,c)=>P.format(new Date(2001,0,1,n+c))),s=({entry:d,from:c,to:g,lane:v,lanes:f})=>l`<div class="block"
    .style=${`--from: ${c-n}; --length: ${g-c}; --lane: ${v}; --lanes: ${f}`}
  >${Xe(e,d,bt(d))}</div>`,o=t.map(d=>`minmax(0, ${Math.min(3,Math.max(1,...d.blocks.map(({lanes:c})=>c)))}fr)`);return l`<div class="calendar"><div class="week" .style=${`--days: ${o.join(" ")}`}>
    <div class="hours" aria-hidden="true">${i.map(d=>l`<span>${p(d)}</span>`)}</div>
    ${t.map(d=>l`<div class="day" role="group" aria-label=${R.format(d.start)}
      aria-current=${O(d.start)===O(new Date)?"date":m}>
      <time class="eyebrow" datetime=${O(d.start)}>${p(R.format(d.start))}</time>
      <div class="whole">${d.whole.map(c=>Xe(e,c,"All day"))}</div>
      <div class="timed">${d.blocks.map(s)}</div>
    </div>`)}
  </div></div>`}var Qe=e=>{let t=e.list("events"),r=t.flatMap(u=>Ge(u)??[]),n=qe(e.get("range"),r),[a,i]=[de(n),`week after ${O(n.start)}`],s=Math.min(e.recall(i)??0,a-1),o=Je(n,s,r);if(!e.affords(o.flatMap(({whole:u,blocks:w})=>[...u,...w]).length))return m;let d=(u,w)=>l`<button type="button" class="small"
    ?disabled=${w<0||w>=a} @click=${()=>e.remember(i,w)}>${u}</button>`,c=new Set(r.filter(u=>le(u,n)).map(({source:u})=>u)),g=S(t.filter(u=>!c.has(u))),v=ht.formatRange(o[0]?.start??n.start,o.at(-1)?.start??n.start),f=a>1?[d("Previous week",s-1),d("Next week",s+1)]:m;return x(e,{title:v,aside:f},l`${yt(e,o)}
    ${g.length>0?l`<span class="eyebrow">Other events</span>${ye(e,g,["event.open"])}`:m}
    ${$(e,"calendar.export",t)}`)};var Ye=e=>K(e)?z(e):m,me=e=>ve(e,["status","provenance","scope"],[]),ce=e=>e.string("gap")||m,Ze=e=>t=>{let r=["live","ask","dashed"].find(n=>n===t.get("tone"));return x(t,{title:t.string("title"),aside:me(t),style:r},l`${T(t.get("fields"))}${k.slot(t,["children"])}
    ${e==="card"&&t.handles("open",!1)?$(t,"open"):m}`,e)},$t=e=>x(e,{aside:me(e)},l`${k.tiles(e,["fields"],[])}
  <div class="grid" data-columns=${e.number("columns")??3} data-gap=${ce(e)}>${e.children("children").map(t=>l`<div class="stack">${t}</div>`)}</div>`,"plain"),kt=e=>{let t=te(e.string("tone"))==="bad"?"danger":{primary:"primary",ink:"primary",ghost:"quiet"}[e.string("variant")];return l`<button type="button" class="${typeof t=="string"?t:""} ${e.get("size")==="sm"?"small":""}" ?disabled=${e.flag("disabled")||e.flag("busy")} aria-busy=${e.flag("busy")}
    data-size=${e.string("size")||m}
    @click=${()=>e.act("action")}>${e.flag("busy")?l`<span class="spinner"></span>`:Ye(e.string("icon"))}${p(e.string("label"))}${Ye(e.string("trailingIcon"))}</button>`},xt=e=>{let[t,r]=[e.string("icon"),b(e.string("ariaLabel"))];return l`<button type="button" aria-label=${r} title=${r} @click=${()=>e.act("action")}>${K(t)?z(t):r}</button>`},vt=e=>l`<button type="button" class="chip ${e.flag("dashed")?"dashed":""}" aria-pressed=${e.flag("selected")} ?disabled=${e.flag("disabled")}
  @click=${()=>e.raise("select",e.string("label"))}>${p(e.string("label"))}${e.string("seat")?j(p(e.string("seat"))):m}</button>`,wt=e=>{let t=[e.string("label"),e.string("seat")&&`seat ${e.string("seat")}`,e.string("presence")].filter(Boolean).join(", ");return l`<span class=${e.flag("ring")?"ringed":""} role="img" aria-label=${b(t)} title=${b(t)}>${be(e.string("label"),e.string("presence"),e.string("size"))}</span>`},Dt=e=>{let t=e.string("name");return l`<span class=${e.get("tone")==="blue"?"toned accent":""} data-size=${e.string("size")} role="img" aria-label=${b(e.string("label")||t)}>${z(K(t)?t:"info")}</span>`},et=e=>l`<span title=${W(e.string("kind"))||m}>${j(p(e.string("label")),te(e.string("kind")))}</span>`,Ot=e=>l`<p class="prose ${e.get("tone")==="blue"?"toned accent":e.get("tone")==="muted"?"muted":""} ${e.get("variant")==="caption"?"time muted":""}"
  >${p(e.string("text"))}${e.string("provenance")?l` ${A(e.get("provenance"))}`:m}</p>`,Mt=e=>{let t=S(e.get("options")),r=Math.max(0,t.findIndex(({id:i})=>i===e.get("value"))),n=i=>{e.set("value",t[i]?.id),e.raise("select",t[i]?.id)},a=i=>{let s=i.currentTarget,o=+(i.key==="ArrowRight")-+(i.key==="ArrowLeft"),d=(r+(s.matches(":dir(rtl)")?-o:o)+t.length)%t.length;o!==0&&(n(d),s.querySelectorAll("button")[d]?.focus())};return t.length===0?e.children("panels"):l`<div class="tabs" role="tablist" @keydown=${a}>${t.map((i,s)=>l`<button type="button" role="tab" id="${e.uid}-${s}" aria-selected=${s===r} tabindex=${s===r?0:-1}
    @click=${()=>n(s)}>${p(y(i.source))}</button>`)}</div><div class="stack" role="tabpanel" aria-labelledby="${e.uid}-${r}">${e.children("panels")[r]}</div>`},Ct=({source:e,fields:{id:t,name:r,type:n,kind:a,options:i,required:s}})=>({label:h(t??r)||y(e),value:`${N(i)?h(n??a)||"text":U(i).map(y).join(" or ")}${s===!0?", required":""}`}),zt=e=>x(e,{title:e.string("title"),aside:me(e)},l`${k.note(e,["description"],[])}${k.thread(e,["conversation"],[])}
  ${Me(e,e.list("fields"),e.string("submit_label")||"Send",t=>e.emit(e.string("submit_event")||"form.submit",{values:t}),$(e,"form.later"))}
  ${e.flag("show_schema")?l`<details><summary>What this form sends</summary>${T(S(e.get("fields")).map(Ct))}</details>`:m}`),jt=e=>l`${ne(e,["value",e.number("max")===void 0?"steps":"max","min","unit","label"],[])}
  ${N(e.get("stepLabels"))?m:xe(S(e.get("stepLabels")),e.number("value")??0)}`,St=e=>l`${ne(e,["value","max","min","unit","label"],[])}${k.note(e,["caption"],[])}${k.chips(e,["bands"],[])}`,It=e=>N(e.get("items"))?l`<p class="muted">Nothing is scheduled.</p>`:re(e,["items","now"],[]),Et=e=>x(e,{title:"Decisions"},e.list("entries").length===0?l`<p class="muted">Nothing has been decided yet.</p>`:re(e,["entries"],["entry.open"])),At=e=>x(e,{title:`Evidence${e.string("kind")&&`: ${e.string("kind")}`}`,lead:l`<span class="toned ${e.string("verified_by")?"good":"neutral"}">${z("shield")}</span>`,aside:e.string("verified_by")?j(l`<bdi>Verified by ${p(e.string("verified_by"))}</bdi>`,"good"):j("Not verified","warn")},l`${T({task:e.get("task"),captured:e.get("captured_at")})}${k.code(e,["ref"],[])}${k.chips(e,["masks"],[])}
  <div class="actions">${$(e,"evidence.open",e.get("ref"))}</div>`),Tt=e=>l`<details class="frame card" open><summary>The message behind this</summary><div class="stack">
  ${k.code(e,["event_ref"],[])}${T(e.get("projection"))}
  <div class="actions">${["wiring.verify","wiring.copy"].map(t=>$(e,t,e.get("event_ref")))}</div>
</div></details>`,Lt=e=>{let t=r=>{let[n,a,i]=[r.take(...q),r.take("amount","value","cost"),r.take("provenance")];return l`<li><div class="record"><div class="row"><span class="name">${L(r.label())}</span><span class="muted">${L(n)}</span>${A(i)}
      <strong class="aside">${L(a)} ${L(r.take("currency","unit"))}</strong></div>${r.rest()}</div></li>`};return x(e,{title:"Costs",aside:A(e.get("rule"))},l`<ul class="records">${S(e.get("items")).map(t)}</ul>${k.list(e,["settlements"],[])}`)},Bt=e=>{let[t,r]=[e.string("state")||"skeleton",ae("min-height",e.number("reserves"),0,600)];return N(e.get("previous"))?l`<div class="skeleton" data-shape=${e.string("shape")} .style=${r} role="status" aria-label="Loading">${Array.from({length:Math.min(12,Math.max(1,e.number("lines")??1))},()=>l`<i></i>`)}</div>`:l`<div class=${t==="skeleton"?"muted":""} .style=${r} aria-busy=${t==="skeleton"}>${L(e.get("previous"))} ${A(e.get("provenance"))} ${/live|changed/.test(t)?A(t):m}</div>`},tt=new Map(Object.entries({...Ce,...Oe,AvailabilityGrid:Ne,CalendarWeek:Qe,Timeline:It,Card:Ze("card"),Panel:Ze("well"),Badge:et,Tag:et,Grid:$t,Button:kt,IconButton:xt,Chip:vt,Avatar:wt,Icon:Dt,Text:Ot,List:Pe,Table:Fe,Tabs:Mt,Form:zt,Progress:jt,Meter:St,DecisionLog:Et,EvidenceCard:At,WiringDrawer:Tt,CostSplit:Lt,Skeleton:Bt,Column:e=>l`<div class="stack" data-gap=${ce(e)} .style=${ae("gap",e.number("spacing"),0,64)}>${e.children("children")}</div>`,Row:e=>l`<div class="row" data-gap=${ce(e)} data-align=${e.string("align")}>${e.children("children").map(t=>l`<div class="stack">${t}</div>`)}</div>`,ButtonGroup:e=>l`<div class="actions" role="group" aria-label="Actions">${e.children("children")}</div>`,Heading:e=>e.heading(p(e.string("text")),`${["h1","h3"].find(t=>t===e.get("variant"))??"h2"} ${e.get("tone")==="blue"?"toned accent":""}`),Divider:e=>e.string("label")?l`<div class="divider">${p(e.string("label"))}</div>`:l`<hr />`,Link:e=>l`<span>${G(e.string("href"),p(e.string("text")),()=>e.raise("link.open"))}</span>`,RichText:e=>_e(e.string("markdown"),e.string("allow"),t=>e.raise("link.open",t)),Image:e=>l`${De(e.mediaURL("src"),e.string("alt"))}${k.code(e,["evidence"],[])}`,KeyValue:e=>T(e.get("pairs")),Spinner:e=>l`<div class="row" role="status"><span class="spinner"></span>${p(e.string("label")||"Working\u2026")}</div>`,Gantt:e=>x(e,{title:"Schedule"},we(e,["rows","now","deadlines","criticalPath","zoom"],["task.open"]))}));var rt=F`
dd-surface { display: grid; grid-template-columns: minmax(0, 1fr); gap: 0.75rem; min-width: 0; }
.surface, .surface :is(.frame, .well) { display: grid; grid-template-columns: minmax(0, 1fr); gap: 0.75rem; align-content: start; min-width: 0; }
.surface {
  position: relative; overflow-wrap: anywhere;
  .component { display: contents; }
  .stack { gap: 0.75rem; }
  .stack.tight { gap: 0.35rem; }
  button { max-width: 100%; justify-self: start; white-space: normal; }
  button[data-size="lg"] { min-height: 3rem; padding-inline: 1.25rem; font-size: 1rem; }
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
  .bar line.tick { stroke: var(--line-strong); stroke-width: 1; }
  .wave { width: 100%; height: 2rem; stroke: var(--accent); stroke-width: 0.6; }
  .drawer { width: 100%; }
  .drawer[data-side="right"] { margin-left: auto; } .drawer[data-side="left"] { margin-right: auto; }
  .bar line.due { stroke: var(--bad); stroke-dasharray: 3 2; }
  .layers { display: flex; flex-wrap: wrap; gap: 0.5rem; }
  .layers > li { display: grid; flex: 1 1 8rem; gap: 0.5rem; align-content: start; }
  .layers .well { gap: 0; border-inline-start: 3px solid var(--tone); }
  .gauge { display: grid; gap: 0.1rem; }
  progress, audio, video { width: 100%; accent-color: var(--primary); }
  .spark { width: 100%; height: 4rem; fill: none; }
  .spark * { stroke: var(--accent); stroke-width: 2; vector-effect: non-scaling-stroke; }
  .spark path { stroke: var(--bad); stroke-width: 1; stroke-dasharray: 4 3; }
  &:dir(rtl) :is(.bar, .spark, .wave) { transform: scaleX(-1); }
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
  .skeleton { display: grid; align-content: start; gap: 0.5rem; }
  .skeleton > i { height: 0.8rem; border-radius: 4px; background: var(--line); }
  .skeleton:is([data-shape="block"], [data-shape="card"]) > i { height: 3rem; }
  .skeleton[data-shape="avatar"] > i { width: 2rem; height: 2rem; border-radius: 50%; }
  .spinner { flex: none; width: 1rem; height: 1rem; border: 2px solid; border-inline-end-color: transparent; border-radius: 50%; }
  @media (prefers-reduced-motion: no-preference) { .spinner { animation: surface-spin 1s linear infinite; } }
  @media (pointer: coarse) { button.chip, .pills > label { min-height: 2.75rem; } }
}
.gallery { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 21rem), 1fr)); grid-auto-flow: dense; gap: 1.5rem; align-items: start; }
.gallery > :is([data-sample="PlanCompare"], [data-sample="TensionCard"], [data-sample="Gantt"], [data-sample="Table"]) { grid-column: 1 / -1; }
.gallery > [data-sample="CalendarWeek"] { grid-column: 1 / -1; }
dd-tree-preview textarea[spellcheck] { font-family: monospace; }
@keyframes surface-spin { to { rotate: 1turn; } }
`;var nt=F`
.surface .availability {
  position: relative;
  scroll-padding-inline-start: 5rem;
  user-select: none;
  table tr { border: 0; }
  table tr > :is(th, td):nth-child(n) { padding: 2px; border: 0; text-align: center; vertical-align: middle; }
  thead th { width: 10rem; white-space: normal; }
  tr > :first-child { position: sticky; inset-inline-start: 0; width: 1%; background: var(--surface); }
  button { display: flex; width: 100%; min-width: 2rem; padding: 0; outline-offset: 0; font-size: 0.75rem; }
  button[aria-pressed="true"] { border-color: var(--primary); background: var(--primary); color: var(--on-primary); }
  button[aria-disabled="true"] { border-style: dashed; background: var(--sunken); cursor: not-allowed; }
}
.surface .calendar {
  --hour: 3.25rem;
  container-type: inline-size;
  .hours { display: none; }
  .day {
    display: grid;
    grid-template-columns: 5.5rem minmax(0, 1fr);
    padding-block: 0.4rem;
    border-top: 1px solid var(--line);
  }
  .day > time { grid-row: span 2; }
  .day[aria-current] > time { color: var(--accent); text-decoration: underline; }
  .event {
    display: flex;
    flex-direction: column;
    align-items: start;
    justify-content: start;
    gap: 0;
    width: 100%;
    margin-block-end: 2px;
    padding: 0.2rem 0.35rem;
    border: 0;
    border-inline-start: 3px solid var(--accent);
    border-radius: 4px;
    background: var(--accent-tint);
    font-size: 0.8125rem;
    font-weight: 400;
    text-align: start;
  }
  @container (min-width: 40rem) {
    .week { display: grid; grid-template: auto auto auto / auto var(--days); }
    .hours {
      display: grid;
      grid-area: 3 / 1;
      grid-auto-rows: var(--hour);
      padding-inline-end: 0.4rem;
      color: var(--muted);
      font-size: 0.75rem;
    }
    .day {
      grid-row: 1 / 4;
      grid-template: subgrid / minmax(0, 1fr);
      padding: 0;
      border-top: 0;
      border-inline-start: 1px solid var(--line);
    }
    .day > time { grid-row: 1; padding: 0.3rem; text-align: center; }
    .timed { position: relative; background: linear-gradient(var(--line) 1px, transparent 0) 0 0 / 100% var(--hour); }
    .block {
      position: absolute;
      inset-block-start: calc(var(--from) * var(--hour));
      inset-inline-start: calc(100% * var(--lane) / var(--lanes));
      width: calc(100% / var(--lanes) - 2px);
      height: calc(var(--length) * var(--hour) - 1px);
    }
    .block > .event { height: 100%; min-height: 100%; overflow: hidden; font-size: 0.75rem; }
    .block > .event:focus { position: relative; z-index: 1; height: auto; }
  }
}
`;document.adoptedStyleSheets.push(...[rt,nt].flatMap(({styleSheet:e})=>e??[]));var Vt=0,Nt=3e4,at=class{constructor(t){this.element=t;this.uid=`surface${++Vt}`;this.model=se([],{});this.local=new Map;this.edits=new Map;this.identity="";this.urls=new Map;this.drawn=new Set;this.valuesLeft=0}update(){let{messages:t,tree:r=[],data:n}=this.element;try{let a=t?je(t):se(r,n);if(!t&&r.length>0&&!a.nodes.has("root"))throw new X("root",'no component has the id "root"');let i=JSON.stringify(t?t.findLast(({createSurface:s})=>s):r);if(i!==this.identity)for(let s of[this.edits,this.local])s.clear();this.identity=i;for(let[s,{value:o,replaced:d}]of[...this.edits])this.edits.delete(s),JSON.stringify(a.data.get(s))===d&&(a.data.set(s,o),this.edits.set(s,{value:o,replaced:d}));this.model=a;return}catch(a){return a instanceof X?a:new X("shape","the surface is malformed")}}enter(t,r){let n=this.edits.has(t)?this.edits.get(t)?.replaced:JSON.stringify(this.model.data.get(t));this.model.data.set(t,r),this.edits.set(t,{value:r,replaced:n})}mediaURL(t){let{media:r}=this.element;return r&&/^(\/[\w~-][\w.~-]*)+$/.test(t)&&!this.urls.has(t)&&(this.urls.set(t,""),r(t).then(n=>{!/^(image\/(png|jpeg|webp|gif)|(audio|video)\/[\w-]+)(;|$)/.test(n.type)||!this.urls.has(t)||(this.urls.set(t,URL.createObjectURL(n)),this.element.requestUpdate())},()=>this.urls.delete(t))),this.urls.get(t)??""}releaseMedia(){for(let t of this.urls.values())URL.revokeObjectURL(t);this.urls.clear()}render(){this.drawn.clear(),this.valuesLeft=Nt;let t=this.draw("root",1,this.element.level);return l`<div class="surface" data-door=${this.element.door}>${t}${this.valuesLeft<0?V("warn","This is too large to show in full"):m}</div>`}affords(t){return this.valuesLeft-=t,this.valuesLeft>=0}fits(t){return this.affords(1+(typeof t=="string"?t.length>>6:0))?typeof t!="object"||t===null||Object.values(t).every(r=>this.fits(r)):!1}infer(t){let r=a=>{if(Array.isArray(a)&&a.length>0&&a.every(s=>this.model.nodes.has(h(s))))return"children";let i=ie(a,this.model.data);return Array.isArray(i)?"array":I(i)&&E(i)===void 0?"object":"any"},n=Object.keys(t).filter(a=>a!=="id"&&a!=="component").map(a=>({name:a,type:r(t[a])}));return{name:t.component,family:"pack",devices:[],props:n}}draw(t,r,n){let a=this.model.nodes.get(t);return!a||this.drawn.has(t)?m:(this.drawn.add(t),this.drawNode(a,r,n))}drawNode(t,r,n){let a=H.get(t.component)??this.element.extension?.find(({name:i})=>i===t.component);try{if(r>ze||!this.fits(ie(t,this.model.data)))return m;let i=new Se(this,t,a??this.infer(t),r,n);return pe(`${t.id} ${t.component}`,l`<div class="component" data-component=${t.component}>${(tt.get(t.component)??Ie)(i)}</div>`)}catch{return V("warn",l`${p(t.component)} cannot be shown`,"Its data is malformed.")}}};export{at as Surface};
