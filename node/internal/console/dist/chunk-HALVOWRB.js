import{a as _n}from"./chunk-JRDIIFTY.js";import{a as En}from"./chunk-HY56QKAW.js";import{b as xo,f as To,h as Tn,i as Cn,j as bt,k as jn}from"./chunk-ASNGDR5R.js";import{a as xn,b as On}from"./chunk-D5JQCDXP.js";import{a as vn,b as yn,c as z}from"./chunk-3HS2NMNK.js";import{F as W,a as D,c as pn,e as Ve,f as ne,g as hn,i as pt,j as un,m as ht,p as ut}from"./chunk-YMCCEONQ.js";import{g as ft,h as fn,i as gt,j as wo,k as gn,p as $o}from"./chunk-5H6YHID5.js";import{a as mt}from"./chunk-JMBV5R6Q.js";import{a as An,b as Dn}from"./chunk-2SN3Z7CW.js";import{a as A}from"./chunk-UYYP5YRP.js";import{a as kn}from"./chunk-3LTOKNWJ.js";import{b as wt}from"./chunk-CTYXVZEO.js";import{b as cn,c as mn,k as U}from"./chunk-U45P4ZVA.js";import{C as J,D as wn,E as ko,F as $n,G as O,H as yt,I as k,J as Sn,K as Rn,a as Oe,b as i,d as dn,e as l,g as w,h as g,i as b,j as vt,l as F,m as Qe,o as bn,p as Ge,s as B,v as u,w as x,x as $,y as K,z as T}from"./chunk-IVU7JCMW.js";import{a as h}from"./chunk-JFKSI6I7.js";var ls=6e4,Co=()=>gt(fn(32));async function $t(e){let t=Object(await e.json().catch(()=>{})),o={code:t.error,message:t.detail??t.message,fix:t.fix},{code:n,message:r,fix:s}=typeof t.error=="object"&&t.error?t.error:o,a=typeof n=="string"?n:"bad_response",d=e.status>=500&&!a.includes("model"),c=typeof r=="string"?r:`the node responded with HTTP status ${e.status}`,m={status:e.status,policy:t.policy};return new D(a,c,typeof s=="string"?s:"",m,d)}var X=e=>e instanceof D?e.details.status:void 0;function Nn({token:e,body:t,key:o}){let n=e?{Authorization:`Bearer ${e}`}:{};return t?(o&&(n["Idempotency-Key"]=o),t instanceof Blob||t instanceof FormData?{method:"POST",headers:n,body:t}:{method:"POST",headers:{...n,"Content-Type":"application/json"},body:JSON.stringify(t)}):{headers:n}}function Ze(e,t,o){let n=Nn({key:Co(),...t}),r=0;return ut(async s=>{r++;let a=await s(e,n);if(a.ok)return o(a);let d=await $t(a);throw d.details.repeated=r>1,d},{patience:ls})}var C=(e,t={})=>Ze(e,t,o=>o.json());async function In(e,t,o){try{await C(e,{token:t,body:o})}catch(n){if(!(n instanceof D&&n.details.repeated&&X(n)===409))throw n}}async function kt(e,t){let o=await fetch(Ve+e,{...Nn(t),credentials:"omit",redirect:"error"}).catch(()=>{throw pn(Ve)});if(!o.ok)throw await $t(o);return await o.json()}var L=class{constructor(t){this.host=t;this.running=new Set;this.errors=new Map;this.busy=t=>this.running.has(t);this.failure=t=>this.errors.get(t);this.error=t=>this.errors.has(t)?yt(this.errors.get(t)):l;this.submit=(t,o)=>n=>{n.preventDefault();let r=n.target,s=new FormData(r,n.submitter);this.run(t,()=>o(s,r))}}async run(t,o){if(!this.running.has(t)){this.running.add(t),this.errors.delete(t),this.host.requestUpdate();try{await o()}catch(n){this.errors.set(t,n)}this.running.delete(t),this.host.requestUpdate()}}};function y(e,t){let o=e.get(t);return typeof o=="string"?o.trim():""}function Y(e,t,o){let{length:n}=[...o];if(n>e)throw new Error(`${t} has ${n} characters. Shorten it to ${e}.`);return o}var ds=matchMedia("(prefers-reduced-motion: reduce)"),jo=class extends mn{render(t){return this.shown=t,dn}update({element:t},[o]){return this.shown!==void 0&&this.shown!==o&&!ds.matches&&t.animate({boxShadow:["0 0 0 0 currentcolor","0 0 0 0.6rem transparent"]},900),this.render(o)}},xt=cn(jo);var V=(e,t)=>e.seats.find(o=>o.seat===t),Xe=e=>V(e,e.mine.seat),de=(e,t)=>V(e,t)?.label||(t==="host"?"The room":"A guest"),Tt=e=>e.seats.find(({owner:t})=>t)?.label??"the organizer",et=e=>e.seats.filter(({state:t,removed:o})=>!["open","left"].includes(t)&&!o),So=e=>et(e).filter(({kind:t,state:o})=>["person","agent"].includes(t)&&o!=="late"),tt=({overview:e})=>e.people.find(({seat:t})=>t===e.you.seat),ye=e=>e.phase!=="ended"&&So(e).some(({you:t})=>t),re=e=>ye(e)||e.phase!=="ended"&&e.upgraded&&!!tt(e),S=e=>e.phase!=="ended"&&Xe(e)?.owner===!0,ee=e=>e.needs.filter(({status:t})=>t!=="replaced"),ot=(e,t)=>e.needs.find(({id:o})=>o===t)?.title??"Another job",Ct=(e,t)=>V(e,t.assignee)?.kind==="helper",Ee=(e,t)=>t.places.flatMap(({need_id:o})=>e.needs.find(({id:n})=>n===o)??[]),Ae=(e,t)=>e.mine.asks.filter(({kind:o,subject:n})=>o==="plan"&&t.parts.includes(n)),Ro=e=>e.phase==="gather"&&e.begin.can?e.begin.open_seats:e.seats.filter(({state:t})=>t==="open").length,De=e=>e.plans.filter(t=>e.phase==="decide"||Ae(e,t).length>0),Oo=(e,t)=>t?.jobs.find(({need_id:o})=>o===e.id)?.seat||e.assignee,nt=(e,t)=>e.results.findLast(o=>o.need_id===t.id&&!o.replaced_by),jt=e=>`${e.status==="done"?"done":"note written"} for the earlier date, not checked yet`,St=e=>e.phase==="ended"||!["set","none"].includes(e.when.state)?[]:ee(e).filter(({recheck:t,assignee:o,status:n})=>t&&o===e.mine.seat&&["committed","done"].includes(n)),Rt=e=>e.some(({id:t},o)=>t!==`s${o+1}`),Ot=e=>e.slots.map(t=>e.when.suggested?{...t,end:void 0}:t);var ce=(e,t,o)=>i`<div class="turn">${T(e,t,o)}</div>`,N=(e,t)=>i`<details class="card fold"><summary>${e}</summary><div class="card-body">${t}</div></details>`,_e=(e,t,o,n="What the organizer first wrote")=>t===e?l:i`<details class="inset" ?open=${!o&&t.length<=200}><summary>${n}</summary><p class="prose">${$(t)}</p></details>`,I=(e,t)=>u(de(e,t)),Et=(e,t)=>u(Qe(t.map(o=>de(e,o))));function Pn(e){let t=e.vocabulary?.need??"job";return u(Ge(typeof t!="string"?t.other:/\s.*\s|s$/.test(t)?t:`${t}s`))}var At=({room:e})=>e.phase!=="ended"&&e.plans.length===0,Mn=e=>bn(e*6e4),Ne=e=>Date.parse(e)?Sn(Date.parse(e)):l,cs={done:"good",seated:"good",confirmed:"good",held:"accent",tested:"warn",failed:"bad",error:"bad"},Z=(e,t=cs[e]??"neutral")=>i`<span class="badge ${t}" ${xt(e)}>${u(Ge(e))}</span>`;function Dt(e,t){let o=e.seats.findIndex(r=>r.seat===t),n=t?/[\p{L}\p{N}]/u.exec(de(e,t))?.[0].toUpperCase()??"?":"";return i`<span class="face ${t?["accent","good","warn","bad"][o%4]??"neutral":"neutral vacant"}" aria-hidden="true" data-initial=${n}></span>`}var j=({seat:e},t,o={})=>In(t,e.token,o),_=({actions:e},t,o,n,{style:r="",about:s,disabled:a}={})=>i`<button type="button" class=${r} aria-description=${s||l} ?disabled=${a||e.busy(t)} @click=${()=>{e.run(t,n)}}>${o}</button>`,q=(e,t,o,n,r,s)=>_(e,t,o,()=>j(e,n,r).then(()=>e.show("")),s),P=(e,t,o,{style:n="",about:r}={})=>i`<button type="button" class=${n} aria-description=${r||l} aria-expanded=${t?e.panel===t:l}
    @click=${()=>e.show(e.panel===t?"":t)}>${o}</button>`;function be(e,t,o,n){let{actions:r,panel:s}=e,a=`panel ${s}`,d=r.submit(a,async(c,m)=>{await n(c,m),e.show("")});return i`<form class="stack tight" aria-label=${t} tabindex="-1" data-panel @submit=${d}>
    ${o}${r.error(a)}
    <div class="actions"><button class="primary" ?disabled=${r.busy(a)}>${t}</button>
      ${P(e,"","Cancel")}</div></form>`}var Ie=()=>new Intl.DateTimeFormat().resolvedOptions().timeZone,we=({start:e,end:t})=>t&&Date.parse(t)>Date.parse(e)?t:void 0;function R(e){let t=s=>new Date(e.all_day?s.slice(0,10):s),[o,n]=[t(e.start),we(e)],r=new Intl.DateTimeFormat(void 0,{weekday:"short",day:"numeric",month:"short",year:Math.abs(o.getTime()-Date.now())<157248e5?void 0:"numeric",...e.all_day?{timeZone:"UTC"}:{hour:"numeric",minute:"2-digit",timeZoneName:"short"}});return(n?r.formatRange(o,t(n)):r.format(o)).replace(/\s/g," ")}var Pe=e=>R({start:e});function Nt(e){let t=-e.getTimezoneOffset()*6e4,o=new Date(Math.abs(t)).toISOString().slice(11,16);return`${new Date(e.getTime()+t).toISOString().slice(0,19)}${t<0?"-":"+"}${o}`}var Q=()=>Nt(new Date).slice(0,10),_t=e=>Nt(new Date(`${e}T23:59:59`));function Ln(e){let t=a=>a?e.all_day?[a.slice(0,10)]:Nt(new Date(a)).slice(0,16).split("T"):[],[o="",n=""]=t(e.start),[r="",s=""]=t(we(e));return{day:o,hour:n,allDay:e.all_day??!1,lastDay:r,lastHour:s}}function Fn(e,t){let o=Nt(new Date(`${e}T${t}`));if(!o.startsWith(`${e}T${t}`))throw new Error(`The clocks skip ${t} on that day. Choose another time.`);return o}function se(e,t){let o=new Date(Date.parse(e)+t*864e5);return Number.isNaN(o.getTime())?"":o.toISOString().slice(0,10)}var Eo=(e,t)=>(Date.parse(t)-Date.parse(e))/864e5,rt=({day:e,hour:t,allDay:o,lastDay:n,lastHour:r})=>!o&&(n||e)===e&&r!==""&&r<t;function Me(e){let{day:t,hour:o,allDay:n,lastHour:r}=e,s=rt(e)?se(t,1):e.lastDay,a=n?{start:_t(t).replace("23:59:59","00:00:00"),end:s&&s!==t?_t(s):void 0,all_day:!0}:{start:Fn(t,o),end:r?Fn(s||t,r):void 0};if(a.end&&(!we(a)||(s||t)<t))throw new Error("A time ends before it starts. Change its end.");return a}var It={yes:"Yes",if_need_be:"If need be",no:"No"},me=({when:e,times:t})=>e??(t.length===1?t[0]:void 0);function pe(e){let t=me(e);return t?R(t):e.times.length===0?"No fixed time":"Time not chosen yet"}var Fe=e=>e.places.filter(({state:t})=>t==="open"),Pt=e=>e.places.filter(({state:t})=>t!=="open"),Le=e=>e.name||"Somebody else";function Mt(e){if(e.everybody)return"Everybody";let t=Fe(e).length;return t===0?"":e.places.length===1?"Nobody yet":`${t} of ${e.places.length} places free`}function Ft(e){let t=me(e),o={yes:"Coming",if_need_be:"If need be",no:"Cannot come",unknown:t?"Answered privately":"People",silent:"No answer yet"},n=({coming:r,times:s,answered:a})=>r||t&&s[t.id]||(a?"unknown":"silent");return Object.entries(o).flatMap(([r,s])=>{let a=e.people.filter(d=>n(d)===r).map(({name:d})=>d);return a.length>0?[[s,a]]:[]})}var Ao=Oe`
.event, .attendance { display: grid; gap: 0.25rem; overflow-wrap: anywhere; }
.event > p { display: flex; align-items: center; gap: 0.5rem; }
.event > .when { font-size: 1.05rem; font-weight: 600; }
.plan-note { padding: 0.65rem 0.75rem; border-radius: var(--radius); background: var(--sunken); }

.job-list {
  padding: 0; border-top: 1px solid var(--line); list-style: none; overflow-wrap: anywhere;
  > li {
    display: flex; flex-wrap: wrap; align-items: center; gap: 0.4rem 0.65rem;
    padding-block: 0.4rem; border-bottom: 1px solid var(--line);
  }
  > li > :first-child { flex: 1 1 0; min-width: 0; }
  .job::first-letter { text-transform: uppercase; }
}
.holders {
  display: flex; flex-wrap: wrap; gap: 0 0.75rem;
  .taken, .toned { display: inline-flex; flex-wrap: wrap; align-items: center; gap: 0 0.25rem; }
  small { color: var(--muted); font-size: 0.8125rem; }
}

.poll {
  position: relative; overflow-x: auto;
  th, td { padding: 0.3rem 1px; text-align: center; vertical-align: middle; }
  th:first-child {
    position: sticky; inset-inline-start: 0; z-index: 1; min-width: 11rem; padding-inline-end: 0.4rem;
    background: var(--surface); text-align: start; white-space: normal;
  }
  thead th { vertical-align: bottom; }
  thead span { display: inline-block; max-inline-size: 4.5rem; overflow: hidden; text-overflow: ellipsis; }
  tbody th { color: var(--text); font-size: 0.8125rem; }
  tbody th > div { display: flex; align-items: center; justify-content: space-between; gap: 0.3rem; }
  button { flex: none; }
  small { display: block; color: var(--muted); font-size: 0.75rem; font-weight: 400; }
  .vote {
    display: block; min-width: 1.5rem; border-radius: 4px; background: var(--tint); color: var(--tone);
    font-size: 0.8125rem; line-height: 2rem; white-space: nowrap;
  }
  .vote::before { content: attr(data-sign); }
  @media (max-width: 50rem) {
    .crowded span { writing-mode: vertical-rl; }
  }
}
`;var ms={yes:["good","\u2713"],if_need_be:["warn","(\u2713)"],no:["bad","\u2715"]},ps=({you:e},t,o)=>(t.seat===e.seat?e:t).times[o.id];function hs(e,t){let o=e.people.map(s=>ps(e,s,t)),n=o.filter(s=>s==="yes").length,r=o.filter(s=>s==="if_need_be").length;return{time:t,answers:o,yes:n,maybe:r,rank:(n+r)*(o.length+1)+n}}function us(e){let[t,o]=e?ms[e]:["neutral","?"];return i`<td><span class="vote ${t}" data-sign=${o} aria-hidden="true"></span>
    <span class="sr-only">${e?It[e]:"Not known"}</span></td>`}function Do(e,t){let{people:o,times:n}=e;if(n.length===0)return l;let r=n.map(c=>hs(e,c)),s=Math.max(...r.map(({rank:c})=>c)),a=r.some(({rank:c})=>c<s),d=({time:c,answers:m,yes:p,maybe:f,rank:v})=>i`<tr>
    <th scope="row"><div><span>${R(c)}
      <small>${p} yes${f>0?`, ${f} if need be`:""}
        ${a&&v===s?i`<span class="badge good">Best</span>`:l}</small></span>
      ${t?.(c)}</div></th>
    ${m.map(us)}</tr>`;return i`<div class="poll" role="group" aria-label="Who can come when" tabindex="0"><table>
      <thead class=${o.length>3?"crowded":""}><tr><th scope="col">Time</th>
        ${o.map(({name:c})=>i`<th scope="col"><span title=${x(c)}>${u(c)}</span></th>`)}
      </tr></thead>
      <tbody>${A(r,({time:c})=>c.id,d)}</tbody></table></div>
    <small class="muted" aria-hidden="true">✓ yes · (✓) if need be · ✕ no · ? not known</small>`}var fs={open:l,wanted:i`<small>signed up</small>`,proposed:i`<small>proposed</small>`,agreed:i`<span class="good toned" title="Confirmed">${B("check")}<span class="sr-only">Confirmed</span></span>`,done:J("Done","good")},gs=(e,t)=>i`<span class="taken">
  <span class="holder">${u(Le(e))}${e.seat&&e.seat===t?" (you)":""}</span>
  ${fs[e.state]}
  ${e.booked?i`<small>for ${R(e.booked)}</small>`:l}</span>`;function _o(e,t){let o=t===void 0?[]:Pt(e).map(r=>gs(r,t)),n=Mt(e)||o.length===0&&"Taken";return i`${e.time?i`<div class="muted">${R(e.time)}</div>`:l}
    <div class="holders">${o}${n?i`<span class="muted">${n}</span>`:l}</div>`}function st(e,t,o){return e.length===0?l:i`<ul class="job-list" aria-label="Who does what">${A(e,({id:r})=>r,r=>i`<li aria-label=${x(r.title)}>
    <div><div class="job"><strong>${$(r.title)}</strong></div>${_o(r,t)}</div>
    ${o?.(r)}</li>`)}</ul>`}var No=e=>i`<div class="event">
  <p class="when">${B("clock")}${pe(e)}</p>
  ${e.place?i`<p class="where">${B("pin")}${$(e.place)}</p>`:l}</div>`,vs=e=>i`<div class="attendance">
  ${Ft(e).map(([t,o])=>i`<p>
    <span class="muted">${t}${o.length>3?` (${o.length})`:""}:</span>
    ${o.map((n,r)=>[r>0?", ":"",u(n)])}</p>`)}</div>`;function Bn(e,t={}){let{jobs:o,notes:n,state:r,you:s}=e,a=i`${No(e)}${t.belowTime}
    ${t.jobs??st(o,s.seat,t.afterJob)}
    ${n.map(d=>i`<p class="plan-note">${$(d)}</p>`)}
    ${vs(e)}${t.footer}`;return T("The plan",a,r==="deciding"?J("Not agreed yet","warn"):void 0)}var Jn="deliberd.seat.",Io=(e,t)=>`${Jn}${e}/${t}`,Wn=new Map;function qn(e){try{let t=Wn.get(e)??JSON.parse(localStorage.getItem(e)??"");return[t.room,t.participant,t.token,t.hostKey].every(o=>typeof o=="string")?t:void 0}catch{return}}var it=(e,t)=>qn(Io(e,t)),$e=()=>Object.keys(localStorage).filter(e=>e.startsWith(Jn)).sort().reverse().flatMap(e=>qn(e)??[]);function M(e){let t=Io(e.room,e.participant);try{localStorage.setItem(t,JSON.stringify(e))}catch{Wn.set(t,e)}return e}var Lt=e=>localStorage.removeItem(Io(e.room,e.participant)),Be=e=>({room:e.coalition_id,participant:e.participant,token:e.token,hostKey:e.host_key.x}),H=e=>`/room/${encodeURIComponent(e.room)}/${encodeURIComponent(e.participant)}`,ke=(e,t)=>`${t}/#${H(e)}?${new URLSearchParams({token:e.token,host:e.hostKey}).toString()}`;var Hn="/v1/room/passphrase",at=class extends k{constructor(){super(...arguments);this.token="";this.actions=new L(this);this.stored=new z(this,()=>C(Hn,{token:this.token}));this.save=this.actions.submit("store",async(o,n)=>{await this.store(y(o,"passphrase")),n.reset()})}async store(o){await C(Hn,{token:this.token,body:{passphrase:o}}),this.stored.reload()}render(){let o=this.stored.value?.set,n=this.actions.busy("store");return i`<form class="stack tight" @submit=${this.save}>
      ${o?O("good","Your passphrase is set","In any browser, open the link that you send to guests, and choose \u201CI am the organizer\u201D."):l}
      <div class="link-field">
        <label>${o?"Change the passphrase":"Or choose a passphrase"}
          <input name="passphrase" required pattern=".*\\S.*" autocomplete="off" autocapitalize="none" spellcheck="false" />
        </label>
        <button ?disabled=${n}>Set it</button>
      </div>
      <small class="muted">With it, the guests' link lets you back in. Use three or four words, of 12 characters or more
        together. The server sees it, so do not reuse a password.</small>
      ${this.actions.error("store")}
      ${o?i`<div class="actions"><button type="button" class="small" ?disabled=${n}
        @click=${()=>{this.actions.run("store",()=>this.store(""))}}>Remove the passphrase</button></div>`:l}
    </form>`}};h([g({attribute:!1})],at.prototype,"token",2),at=h([w("dd-room-passphrase")],at);var lt=class extends k{constructor(){super(...arguments);this.code="";this.actions=new L(this);this.restore=this.actions.submit("restore",async o=>{let n={code:this.code,passphrase:y(o,"passphrase")},r=Be(await C("/v1/door/owner",{body:n})),s=it(r.room,r.participant);W(H(M({...r,...s,token:r.token,code:this.code,linkSaved:!0})),!0)})}render(){return N("I am the organizer",i`<form class="stack" @submit=${this.restore}>
      <label>Passphrase<input name="passphrase" type="password" required autocomplete="off" />
        <small>The one that you chose for this room.</small></label>
      ${this.actions.error("restore")}
      <div class="actions"><button ?disabled=${this.actions.busy("restore")}>Open my room</button></div>
    </form>`)}};h([g()],lt.prototype,"code",2),lt=h([w("dd-room-organizer")],lt);var ys=16,zn=(e="")=>e.replace(/[\s-]/g,"").toUpperCase(),Bt="Joined before? Open your own link, or use the browser in which you joined. If you have neither, the organizer can make you a new link.",Jt=e=>e.map(t=>T($(t.goal??"Your room"),i`<a class="button primary" href="#${H(t)}"><span>Continue${t.name?i` as ${u(t.name)}`:l}</span></a>`));function Un({title:e,goal:t,slots:o,when:n,place:r,job_list:s=[]}){let a=n||o.length<2?[]:o.map(d=>i`<li>${R(d)}</li>`);return i`${No({when:n,place:r,times:o})}
    ${a.length>0?i`<ul class="bullets" aria-label="Times to choose from">${a}</ul>`:l}
    ${st(s)}${_e(e,t,Rt(o))}`}function Yn({coming:e,filled:t,seats:o,open_ended:n}){let r=n||t>=o?`${t} joined`:`${t} of ${o} joined`;return i`<span class="muted">${e>0?`${e} coming`:r}</span>`}var dt=class extends k{constructor(){super(...arguments);this.code="";this.actions=new L(this);this.door=new z(this,async()=>this.code.length>ys?null:C(`/v1/door/${encodeURIComponent(this.code)}`));this.key=Co()}async join(o,n){let r=y(n,"name"),s=o?{code:this.code,role:y(n,"role")||o.roles[0]?.id,display_name:r}:{invitation:this.code,display_name:r},a=await C(o?"/v1/door/join":"/v1/invitations/accept",{body:s,key:this.key});W(H(M({...Be(a),goal:o?.title,name:r,typedName:r,code:this.code})),!0)}render(){let{value:o,error:n}=this.door,r=$e().filter(p=>p.room===o?.coalition_id||zn(p.code)===zn(this.code)),s=X(n)===404||X(this.actions.failure("join"))===404||o?.open===!1,a=this.door.render(p=>this.renderForm(p)),d=o?i`<dd-room-organizer .code=${this.code}></dd-room-organizer>`:l,c=i`${d}<p><a href="#/rooms">Use another code, or start a room</a></p>`,m=o?T("The event",Un(o),Yn(o)):l;if(r.length>0){let p=s||o===void 0?l:N("Join as somebody else",a);return i`${K("Welcome back")}${Jt(r)}${m}${p}${c}`}if(s){let p=o?"The event is over, or the room takes no more people.":"The room may have ended, or the code is mistyped or was replaced.";return i`${K(o?$(o.title):"Join a room")}${m}
        ${O("warn","Nobody new can join with this link",i`<p>${p}</p><p>${Bt}</p>`)}
        ${Jt($e())}${c}`}return i`${K(o?$(o.title):"Join a room","You need no account.")}
      ${T("You are invited",i`${o?Un(o):l}${a}`,o?Yn(o):void 0)}
      <p class="muted">${Bt}</p>${c}`}renderForm(o){let n=this.actions.busy("join");return i`<form class="stack" @submit=${this.actions.submit("join",r=>this.join(o,r))}>
      <label>Your name<input name="name" required maxlength="40" autocomplete="given-name" /></label>
      ${o&&o.roles.length>1?i`<label>Your role<select name="role">${o.roles.map(r=>i`<option value=${r.id}>${x(r.label)}</option>`)}</select></label>`:l}
      ${this.actions.error("join")}
      <button class="primary" ?disabled=${n}>${n?"Joining\u2026":"Join the room"}</button>
      <p class="muted">Next you say whether you can come. Whoever runs this server holds your key, and could sign for you
        or read your private answers. Those are erased when the room ends. Your name and messages are kept longer.</p>
    </form>`}};h([g()],dt.prototype,"code",2),dt=h([w("dd-room-join")],dt);function he(e){let t=e?Ln(e):{day:"",hour:"",allDay:!1,lastDay:"",lastHour:""},o={...t,lastDay:t.day,ends:!0};return Eo(t.day,t.lastDay)===1&&rt(o)?o:{...t,ends:t.lastDay!==""}}function xe(e,t){let o=Math.max(0,Eo(e.day,e.lastDay)||0);return{...e,day:t,lastDay:e.ends?se(t,o):""}}function Wt(e,t,o=l){let n=d=>d.target,r=(d,c,m)=>{let p=c==="date"&&(m==="lastDay"||!e.ends)?Q():l,f=E=>t(m==="day"?xe(e,E):{...e,[m]:E}),v=m==="lastDay"&&rt(e)?se(e.day,1):e[m];return c==="time"&&e.allDay?l:i`<label>${d}
      <input type=${c} required min=${p} .value=${U(v)}
        @input=${E=>f(n(E).value)} /></label>`},s=()=>t({...e,ends:!e.ends,lastDay:e.ends?"":e.day,lastHour:""}),a=i`<div class="pair">${r("Last day","date","lastDay")}${r("Ends at","time","lastHour")}</div>`;return i`
    <div class="pair">${r("Day","date","day")}${r("Time","time","hour")}</div>
    ${e.ends?a:l}
    ${rt(e)?i`<small class="muted">It ends on the next day.</small>`:l}
    <div class="row">
      <label class="choice grow"><input type="checkbox" .checked=${e.allDay}
        @change=${d=>t({...e,allDay:n(d).checked})} />All day</label>
      <button type="button" class="small" @click=${s}>${e.ends?"No end":"Add an end"}</button>
      ${o}
    </div>`}var bs=500,ws=48,qt=0,$s=[1,qt,...Array.from({length:ws-1},(e,t)=>t+2)],ks=e=>e===qt?"Everybody":e===1?"1 person":`${e} people`,te=class extends k{constructor(){super(...arguments);this.buttons=l;this.name="";this.places=1;this.toggleTime=()=>{this.row=this.row?void 0:he(this.time),this.time=void 0}}get value(){let o=Y(bs,"A job's name",this.name.trim());if(!o)throw new Error("A job has no name. Say what needs doing.");let n=this.places===qt?{everybody:!0}:{places:this.places};return{title:o,...n,time:this.row?Me(this.row):this.time}}willUpdate(o){if(!o.has("job"))return;let n=this.job?.time;this.name=this.job?.title??"",this.places=this.job?.everybody?qt:this.job?.places||1,this.time=n&&{start:n.start,end:n.end,all_day:n.all_day},this.row=void 0}render(){let o=r=>r.target.value,n=r=>i`<option value=${r} .selected=${r===this.places}>${ks(r)}</option>`;return i`<div class="stack tight">
      <div class="job-fields">
        <label>What needs doing
          <input required autocomplete="off" .value=${this.name}
            @input=${r=>this.name=o(r)} /></label>
        <label>Who
          <select @change=${r=>this.places=Number(o(r))}>${$s.map(n)}</select>
        </label>
      </div>
      ${this.row?Wt(this.row,r=>this.row=r):l}
      ${this.time?i`<strong>${R(this.time)}</strong>`:l}
      <div class="row">
        <button type="button" class="small" @click=${this.toggleTime}>
          ${this.row?"No time of its own":this.time?"Change its time":"Give it its own time"}
        </button>
        ${this.buttons}
      </div>
    </div>`}};h([g({attribute:!1,hasChanged:(o,n)=>JSON.stringify(o)!==JSON.stringify(n)})],te.prototype,"job",2),h([g({attribute:!1})],te.prototype,"buttons",2),h([b()],te.prototype,"name",2),h([b()],te.prototype,"places",2),h([b()],te.prototype,"time",2),h([b()],te.prototype,"row",2),te=h([w("dd-job-editor")],te);var Ht=e=>e.split(`
`).map(t=>t.replace(/^\s*[-*•](\s|$)/,"").trim()).filter(Boolean);function Kn(e){let[,t,o]=/^([2-9]|1[0-2])(?: ?[x×] | (?=\p{L}{3,}$))(.+)$/u.exec(e)??[];return o?{title:o,places:Number(t)}:{title:e}}var Te=class extends k{constructor(){super(...arguments);this.given=[];this.jobs=[];this.typed="";this.expand=()=>{this.jobs=[...this.jobs,...Ht(this.typed).map(Kn)],this.typed=""}}get value(){return[...[...this.querySelectorAll("dd-job-editor")].map(n=>n.value),...Ht(this.typed).map(Kn)]}willUpdate(){this.hasUpdated||(this.jobs=this.given)}render(){let o=n=>i`<button type="button" class="small"
      @click=${()=>this.jobs=this.jobs.toSpliced(n,1)}>Remove</button>`;return i`<div class="stack tight">
      ${A(this.jobs,n=>n,(n,r)=>i`<div class="inset" role="group" aria-label="Job ${r+1}">
        <dd-job-editor .job=${n} .buttons=${o(r)}></dd-job-editor></div>`)}
      <label>Jobs to add, one on each line
        <textarea rows="2" .value=${U(this.typed)}
          @input=${n=>this.typed=n.target.value}></textarea>
        <small>“3x salad” is a job for three people. You can also add jobs later.</small></label>
      ${this.typed.trim()?i`<div class="actions">
        <button type="button" @click=${this.expand}>Set who and when for these</button></div>`:l}
    </div>`}};h([g({attribute:!1})],Te.prototype,"given",2),h([b()],Te.prototype,"jobs",2),h([b()],Te.prototype,"typed",2),Te=h([w("dd-draft-jobs")],Te);var xs=365,zt=e=>`${e.slice(0,8)}01`,Ut=(e,t)=>new Date(e).toLocaleDateString(void 0,{...t,timeZone:"UTC"});function Ts(){return new Intl.Locale(new Intl.DateTimeFormat().resolvedOptions().locale).getWeekInfo?.().firstDay??1}var Ce=class extends k{constructor(){super(...arguments);this.chosen=[];this.month=""}willUpdate(){this.month||=zt(this.chosen.toSorted()[0]??Q())}render(){let{month:o}=this,n=se(Q(),xs),r=zt(se(o,31)),s=(new Date(o).getUTCDay()-Ts()+7)%7,a=Array.from({length:42},(c,m)=>se(o,m-s)),d=c=>{let m=this.chosen.includes(c);return i`<button type="button" class=${zt(c)===o?"":"outside"}
        aria-label=${Ut(c,{dateStyle:"full"})} aria-pressed=${m}
        ?disabled=${!m&&(c<Q()||c>n)}
        @click=${()=>this.toggle(c)}>${Ut(c,{day:"numeric"})}</button>`};return i`
      <div class="month-head">
        <button type="button" aria-label="Earlier month" ?disabled=${o<=Q()}
          @click=${()=>this.month=zt(se(o,-1))}>‹</button>
        <strong aria-live="polite">${Ut(o,{month:"long",year:"numeric"})}</strong>
        <button type="button" aria-label="Later month" ?disabled=${r>n}
          @click=${()=>this.month=r}>›</button>
      </div>
      <div class="month-days">
        ${a.slice(0,7).map(c=>i`<small aria-hidden="true">${Ut(c,{weekday:"short"})}</small>`)}
        ${a.map(d)}
      </div>`}};h([g({attribute:!1})],Ce.prototype,"chosen",2),h([g({attribute:!1})],Ce.prototype,"toggle",2),h([b()],Ce.prototype,"month",2),Ce=h([w("dd-room-month")],Ce);function Po(e){let t=new Map;for(let o of e){let n=xe(o,Q()),r=[n.allDay,n.hour,n.lastDay,n.lastHour].join(),s=new Set([...t.get(r)?.days??[],o.day]);t.set(r,{row:n,days:[...s].filter(Boolean)})}return[...t.values()]}var Qn=e=>e.flatMap(t=>t.days.map(o=>({repeat:t,row:xe(t.row,o)}))).sort((t,o)=>(t.row.day+t.row.hour).localeCompare(o.row.day+o.row.hour)),Gn=e=>Qn(e).map(({row:t})=>t);function Vn(e){try{return R(Me(e))}catch{return R({start:e.day,all_day:!0})}}function Cs(e,t,o){let n=s=>s.target,r=s=>t({...e,lastHour:s,ends:s!==""||e.lastDay>e.day});return i`
    ${e.allDay?l:i`<div class="pair">
      <label>Time<input type="time" required .value=${U(e.hour)}
        @input=${s=>t({...e,hour:n(s).value})} /></label>
      <label>Ends at (optional)<input type="time" ?required=${e.lastDay>e.day} .value=${U(e.lastHour)}
        @input=${s=>r(n(s).value)} /></label>
    </div>`}
    <div class="row">
      <label class="choice grow"><input type="checkbox" .checked=${e.allDay}
        @change=${s=>t({...e,allDay:n(s).checked})} />All day</label>
      ${o}
    </div>`}function Zn(e,t,o){let n=[...new Set(e.flatMap(c=>c.days))],r=(c,m)=>({...c,days:c.days.filter(p=>p!==m)}),s=(c,...m)=>t(e.toSpliced(e.indexOf(c),1,...m)),a=c=>t(e.map(m=>n.includes(c)?r(m,c):{...m,days:[...m.days,c]})),d=()=>t([...e,{row:xe(he(),Q()),days:n}]);return i`
    <dd-room-month .chosen=${n} .toggle=${a}></dd-room-month>
    ${e.map((c,m)=>i`<div class="stack tight inset" role="group" aria-label="Hours ${m+1}">
      ${Cs(c.row,p=>s(c,{...c,row:o(c.row,p)}),i`
        <button type="button" class="small" ?hidden=${e.length===1}
          @click=${()=>s(c)}>Remove</button>`)}
    </div>`)}
    <div class="actions"><button type="button" @click=${d}>${B("plus")}Add another time on these days</button></div>
    <ul class="picked" aria-label="Picked times">${Qn(e).map(({repeat:c,row:m})=>i`<li>
      <span class="grow">${Vn(m)}</span>
      <button type="button" class="small quiet" aria-label="Remove ${Vn(m)}"
        @click=${()=>s(c,r(c,m.day))}>${B("cross")}</button>
    </li>`)}</ul>`}var Yt=12,js=3,Xn=e=>`These are ${e} times, and a room takes up to ${Yt}. Remove some.`,G=class extends k{constructor(){super(...arguments);this.askHour=!1;this.minutes=0;this.rota=!1;this.otherwise=l;this.rows=[];this.none=!1;this.complete=(o,n)=>{if(!this.minutes||!n.hour||n.hour===o.hour)return n;let r=new Date(Date.parse(`1970-01-01T${n.hour}Z`)+this.minutes*6e4);return{...n,ends:!0,lastDay:n.day,lastHour:r.toISOString().slice(11,16)}};this.add=()=>this.rows=[...this.rows,xe(this.rows.at(-1)??he(),"")]}get times(){if(this.none)return[];let o=this.picked;if(o.length===0)throw new Error("Tap at least one day in the calendar.");if(o.length>Yt)throw new Error(Xn(o.length));return o.map(Me)}get picked(){return this.repeats?Gn(this.repeats):this.rows}willUpdate(){if(this.hasUpdated)return;let o=(this.given??[]).map(he);this.showRows(o.map(n=>({...n,allDay:n.allDay&&(!this.askHour||n.ends)}))),(this.rota||o.length>js)&&(this.repeats=Po(this.rows)),this.none=this.given?.length===0}showRows(o){this.rows=o.length>0?o:[he()],this.repeats=void 0}render(){let o=n=>this.none=n.target.checked;return i`<div class="stack tight">
      ${this.none?l:i`${this.repeats?this.renderCalendar(this.repeats):this.renderRows()}
        <small class="muted">In your time zone, ${Ie().replaceAll("_"," ")}. The others see it in theirs.</small>`}
      ${this.rota?l:i`<label class="choice">
        <input type="checkbox" .checked=${this.none} @change=${o} />No fixed time</label>`}
      ${this.none?this.otherwise:l}</div>`}renderCalendar(o){let n=this.picked;return i`${Zn(o,r=>this.repeats=r,this.complete)}
      ${n.length>Yt?i`<small class="asked" role="status">${Xn(n.length)}</small>`:l}
      <div class="actions"><button type="button" @click=${()=>this.showRows(n)}>Edit them one by one</button></div>`}renderRows(){let{rows:o}=this;return i`
      ${o.map((n,r)=>i`<div class="stack tight inset" role="group" aria-label="Option ${r+1}">
        ${Wt(n,s=>this.rows=o.with(r,this.complete(n,s)),i`
          <button type="button" class="small" ?hidden=${o.length===1}
            @click=${()=>this.rows=o.toSpliced(r,1)}>Remove</button>`)}
      </div>`)}
      <div class="actions">
        <button type="button" ?hidden=${o.length>=Yt} @click=${this.add}>
          ${B("plus")}${this.rota?"Add a date":"Add a time to choose from"}
        </button>
        <button type="button" @click=${()=>this.repeats=Po(o)}>Pick days in a calendar</button>
      </div>`}};h([g({attribute:!1})],G.prototype,"given",2),h([g({type:Boolean})],G.prototype,"askHour",2),h([g({type:Number})],G.prototype,"minutes",2),h([g({type:Boolean})],G.prototype,"rota",2),h([g({attribute:!1})],G.prototype,"otherwise",2),h([b()],G.prototype,"rows",2),h([b()],G.prototype,"repeats",2),h([b()],G.prototype,"none",2),G=h([w("dd-room-time-picker")],G);var Kt=e=>e.querySelector("dd-room-time-picker")?.times??[];var ie=class extends k{constructor(){super(...arguments);this.offersRota=!1;this.otherwise=l}render(){let o=(n,r)=>i`<label class="choice">
      <input type="radio" name="series" required @change=${()=>this.choice=n} />${r}</label>`;return i`<div class="stack tight">
      ${O("warn",i`“${u(this.series.span)}” is a series`,u(this.series.notice))}
      <div class="choices">
        ${o("first",this.once?.all_day&&this.once.end?"Plan these days as one event":"Plan only the first date")}
        ${this.offersRota?o("rota","Make a rota: one job for each date"):l}
      </div>
      ${this.choice?this.renderDates(this.choice):l}
    </div>`}renderDates(o){let n=this.series.dates.length>0?this.series.dates:void 0;if(o==="first"){let r=this.once?[this.once]:n?.slice(0,1);return i`<dd-room-time-picker askHour .given=${r} .otherwise=${this.otherwise}></dd-room-time-picker>`}return i`
      <label>The job on each date
        <input name="turn" required autocomplete="off" placeholder="Host" value=${this.series.job} />
        <small>People sign up for the dates that suit them. Check the dates, and tap to add or remove one.</small></label>
      <dd-room-time-picker rota askHour .given=${n}></dd-room-time-picker>`}};h([g({attribute:!1})],ie.prototype,"series",2),h([g({attribute:!1})],ie.prototype,"once",2),h([g({type:Boolean})],ie.prototype,"offersRota",2),h([g({attribute:!1})],ie.prototype,"otherwise",2),h([b()],ie.prototype,"choice",2),ie=h([w("dd-draft-series")],ie);var Ss=60,Rs=200,er=12;function Os(e){let t=[...new Set(Ht(y(e,"needs")))];if(t.length===0)throw new Error("List at least one job.");if(t.length>er)throw new Error(`There are ${t.length} jobs, and a room starts with up to ${er}. Combine some.`);return t}function tr(e,t,o){let n=Kt(o),r=t.has("turn")?n.map(d=>({title:y(t,"turn"),time:d})):[],s=o.querySelector("dd-draft-jobs")?.value,a=e.roles.map((d,c)=>y(t,`role${c}`));return{...e,title:Y(Ss,"The title",y(t,"title")),place:Y(Rs,"The place",y(t,"place"))||void 0,times:r.length>0?[]:n,roles:e.roles.map((d,c)=>({...d,count:Number(a[c]||d.count)})),open_ended:a.includes("")||void 0,needs:t.has("needs")?Os(t):e.needs,jobs:s&&[...r,...s],deadline:t.has("deadline")?_t(y(t,"deadline")):""}}var Vt=({missing:e},t,o)=>e.includes(t)?i`<small class="asked">${o}</small>`:l;function Es(e,{packJobs:t,upgraded:o}){let{draft:n,missing:r,series:s,minutes:a=0}=e,d=i`<label>Keep the room open until
    <input name="deadline" type="date" required min=${Q()} value=${n.deadline.slice(0,10)} /></label>`;if(s)return i`<dd-draft-series .series=${s} .once=${n.times?.[0]} .offersRota=${o&&!t}
      .otherwise=${d}></dd-draft-series>`;let c=r.includes("time");return i`
    ${Vt(e,"time","The day is not clear from your text. When is it?")}
    ${c?l:Vt(e,"hour","At what time? Or tick \u201CAll day\u201D.")}
    <dd-room-time-picker .given=${c?void 0:n.times} .askHour=${r.includes("hour")}
      .minutes=${a} .otherwise=${d}></dd-room-time-picker>`}function As({draft:e,missing:t,open_ended:o},{upgraded:n}){let r=e.roles.length>1,s=t.includes("people")||n&&o,a=Math.max(0,e.roles.findLastIndex(d=>d.count>0));return i`<div class="fields-row">${e.roles.map((d,c)=>{let m=n&&c===a;return i`<label>
      <span>People${r?i`: ${u(d.label)}`:", including you"}${m?" (optional)":""}</span>
      <input name="role${c}" type="number" ?required=${!m} min=${c===0?1:0} max="64"
        value=${s&&c===a?"":d.count} />
      ${m?i`<small>The room waits for this many. Leave it empty if you do not know.</small>`:l}
    </label>`})}</div>`}function Ds(e,{packJobs:t,upgraded:o}){let{draft:n,missing:r,jobs:s}=e;return t?i`<div><strong>Jobs</strong>
      <ul class="bullets">${n.needs.map(a=>i`<li>${u(a)}</li>`)}</ul></div>`:o?i`<fieldset class="stack tight"><legend>Who does what (optional)</legend>
      <dd-draft-jobs .given=${s}></dd-draft-jobs></fieldset>`:i`<label>Jobs, one on each line${Vt(e,"jobs","No jobs were found in your text. What needs doing?")}
    <textarea name="needs" required rows=${Math.max(3,n.needs.length+1)}
      .value=${r.includes("jobs")?"":n.needs.join(`
`)}></textarea></label>`}function or(e,t){let{draft:o,missing:n,place:r}=e;return i`
    <label>Title${Vt(e,"title","What do you call it, in a few words?")}
      <input name="title" required autocomplete="off" value=${n.includes("title")?"":o.title} /></label>
    <fieldset class="stack tight"><legend>When</legend>${Es(e,t)}</fieldset>
    ${t.upgraded?i`<label>Place (optional)<input name="place" autocomplete="off" value=${r} />
      <small>Everybody who has the room's link can read it.</small></label>`:l}
    ${As(e,t)}
    ${Ds(e,t)}`}var _s=()=>kt("/v1/genesis/draft",{body:{goal:""}}).then(()=>"open",e=>{let t=X(e);return t===404?"off":t===401||t===403?"admin":"open"}),Ns=2e3,Mo="deliberd.goal",Je=class extends k{constructor(){super(...arguments);this.goal=sessionStorage.getItem(Mo)??"";this.token="";this.actions=new L(this);this.access=new z(this,_s);this.offer=new z(this,()=>C("/v1/packs"));this.back=()=>this.proposal=void 0}connectedCallback(){super.connectedCallback(),addEventListener("popstate",this.back)}disconnectedCallback(){super.disconnectedCallback(),removeEventListener("popstate",this.back)}async draft(o){let n={goal:this.goal.trim(),pack:o?{name:o.name,version:o.version}:void 0,time_zone:Ie(),language:navigator.language},r=await kt("/v1/genesis/draft",{token:this.token,body:n});sessionStorage.setItem(Mo,this.goal),this.proposal||history.pushState(null,""),this.proposal=r}async start(o,n){let r={draft:o,owner_name:n},s=await kt("/v1/genesis/start",{token:this.token,body:r});W(H(M({...Be({...s,...s.owner}),goal:o.title,name:n})),!0),sessionStorage.removeItem(Mo)}render(){return T(this.proposal?"Is this right?":"Start a room",this.access.render(o=>o!=="off"?this.proposal?this.renderDraft(this.proposal):this.renderGoal(o):O("neutral","Starting rooms is off at this node",i`Its operator can set <code>coalition_start</code> to <code>local</code> or <code>admin</code> in the node's configuration. You can still join a room.`)))}renderGoal(o){let n=(this.offer.value?.packs??[]).flatMap(a=>a.examples.slice(0,1)).slice(0,3),r=[...this.goal.trim()].length-Ns,s=this.actions.submit("draft",a=>(this.token=y(a,"token"),this.draft()));return i`<form class="stack" @submit=${s}>
      <label>What do you want to do together?
        <textarea class="goal" required rows="4" placeholder="Picnic on Saturday at 1pm for the four of us. We need sandwiches, drinks and a blanket."
          .value=${U(this.goal)} @input=${a=>this.goal=a.target.value}></textarea>
        <small>Say what you know: when, where, how many you are, what needs doing. You check it next.</small></label>
      ${r>0?O("warn",`This is ${F(r,"character")} too long`,"Nothing has been cut. Delete what the others do not need."):l}
      ${n.length>0?i`<div class="row">${n.map(a=>i`<button type="button" class="small example" @click=${()=>this.goal=a}>${u(a)}</button>`)}</div>`:l}
      ${o==="admin"?i`<label>Admin token<input name="token" type="password" .value=${this.token} required autocomplete="off" />
        <small>Only the operator may start rooms from here. The token is in <code>admin.token</code>, in the node's data directory.</small></label>`:l}
      ${this.actions.error("draft")}
      <div class="actions"><button class="primary" ?disabled=${r>0||this.actions.busy("draft")}>Next</button></div>
    </form>`}renderDraft(o){let{draft:n,suggested:r}=o,s=(this.offer.value?.packs??[]).some(d=>d.name===n.pack?.name&&d.version===n.pack.version&&d.needs.length>0),a=this.actions.busy("start")||this.actions.busy("draft");return i`<form class="stack" @submit=${this.actions.submit("start",(d,c)=>this.start(tr(n,d,c),y(d,"name")))}>
      ${_e("",n.goal,!1,"Your text, which guests can read")}
      ${this.renderPacks(n,r)}
      ${this.offer.render(({upgraded:d=!1})=>i`${mt(n,or(o,{packJobs:s,upgraded:d}))}`)}
      <label>Your name<input name="name" required maxlength="40" autocomplete="given-name" /></label>
      ${this.actions.error("draft")}${this.actions.error("start")}
      <div class="actions"><button class="primary" ?disabled=${a}>${this.actions.busy("start")?"Starting\u2026":"Start the room"}</button>
        <button type="button" ?disabled=${a} @click=${()=>history.back()}>Back</button></div>
    </form>`}renderPacks(o,n){let r=this.offer.value?.packs??[],s=d=>{this.actions.run("draft",()=>this.draft(d))},a=d=>d.name===o.pack?.name&&d.version===o.pack.version;return i`
      ${n&&!o.pack?O("accent",i`The template ${u(n.name)} may fit`,i`<div class="row">${u(n.why)}<button type="button" class="small" @click=${()=>s(n)}>Use this template</button></div>`):l}
      ${r.length>0?i`<label>Template<select ?disabled=${this.actions.busy("draft")} @change=${d=>s(r[d.target.selectedIndex-1])}>
          <option .selected=${!o.pack}>No template</option>${r.map(d=>i`<option .selected=${a(d)}>${x(`${d.name} ${d.version}`)}</option>`)}
        </select><small>A template brings its own roles, jobs, questions and rules.</small></label>`:l}`}};h([b()],Je.prototype,"goal",2),h([b()],Je.prototype,"proposal",2),Je=h([w("dd-room-start")],Je);function Is(e){e.preventDefault();let t=y(new FormData(e.target),"code");W(`/join/${t.includes("#")?t.replace(/^[^#]*#(\/join\/)?/,""):encodeURIComponent(t)}`)}var Ps=e=>T("Open to everybody",i`<p><strong>${u(e.goal)}</strong></p>
  <p class="muted">${e.filled} of ${e.seats} joined · ${Rn(Date.parse(e.ends_at))}</p>
  ${e.open?i`<a class="button" href="#/join/${encodeURIComponent(e.code)}">Join this room</a>`:i`<p>It takes nobody else. A new room opens when it ends.</p>`}`),Qt=class extends k{constructor(){super(...arguments);this.standing=new z(this,async()=>(await C("/v1/standing")).room);this.timer=0}connectedCallback(){super.connectedCallback(),this.timer=setInterval(this.standing.reload,15e3)}disconnectedCallback(){super.disconnectedCallback(),clearInterval(this.timer)}render(){let o=$e();return i`${K("Plan something together","Say what you have in mind, share a link, and agree on who does what and when. Nobody needs an account.")}
      <div class="room-columns">
        <dd-room-start></dd-room-start>
        <div class="stack">
          ${this.standing.value?Ps(this.standing.value):l}
          ${T("Join a room",i`<form class="stack" @submit=${Is}>
            <label>Code or link<input name="code" required pattern=".*\\S.*" autocomplete="off" autocapitalize="characters" spellcheck="false" placeholder="K7QM-2XWP" /></label>
            <div class="actions"><button>Find the room</button></div></form>`)}
          ${o.length>0?T("Your rooms",i`<ul class="rows">${o.map(n=>i`<li><a class="grow" href="#${H(n)}">${$(n.goal??"A room")}</a><span class="muted">${u(n.name??"")}</span></li>`)}</ul>`):l}
        </div>
      </div>`}};Qt=h([w("dd-room-lobby")],Qt);var Gt=class{constructor(t,o){this.overview=t;this.taps=o}get times(){let{when:t,times:o,you:n}=this.overview,r=Object.keys({...n.times,...this.taps.times}).some(a=>a!==t?.id),s=t&&n.times[t.id]&&n.next==="answer";return t&&!r&&!s?[t]:o}availability({id:t}){return this.taps.times[t]??this.overview.you.times[t]}get away(){let{when:t,times:o}=this.overview;return o.length>0&&(t?[t]:o).every(n=>this.availability(n)==="no")}holds(t){return t.places.some(({seat:o,state:n})=>o===this.overview.you.seat&&n!=="done")}isAsked(t){return Fe(t).length>0||this.holds(t)||t.id in this.taps.jobs}want(t){let{you:o}=this.overview,n=this.taps.jobs[t.id];return n||t.time?n??o.jobs[t.id]:this.away?this.times.some(s=>this.availability(s)!==o.times[s.id])&&this.holds(t)?"refuse":o.jobs[t.id]:o.jobs[t.id]??"any"}answer(t){let{you:o}=this.overview,n=this.times.filter(({id:s})=>!o.times[s]);if(n.length>0&&!n.some(s=>this.availability(s)))throw new Error("Say whether you can come: choose Yes, If need be or No.");let r=t.filter(s=>this.isAsked(s)).flatMap(s=>{let a=this.want(s);return a&&(a==="take"||a!==o.jobs[s.id])?[[s.id,a]]:[]});return{times:Object.fromEntries(this.times.map(s=>[s.id,this.availability(s)??"no"])),jobs:Object.fromEntries(r)}}};var Ms={take:"I'll do it",any:"If needed",refuse:"I can't"},nr=(e,t)=>Object.fromEntries(e.map(({id:o})=>[o,t]));function rr(e,t,o,n){let r=s=>i`<label class="choice">
    <input type="radio" name=${e} .checked=${U(s===o)} @click=${()=>n(s)} />${t[s]}
  </label>`;return i`<div class="choices inline">${Object.keys(t).map(r)}</div>`}function sr({room:e,seat:t},o,n){let{times:r,overview:{you:s,when:a}}=o;if(r.length===0)return l;let d=(v,E)=>n({times:nr(v,E)}),c=({detail:v})=>{let E=[v.answer].flat();for(let oe of r)d([oe],E.includes(oe.id)?"yes":"no")},m=r.some(({id:v})=>s.times[v]),p=v=>i`<fieldset class="wish time">
    <legend>${R(v)}
      ${m&&!s.times[v.id]?J("New","accent"):l}
      ${r.length>1&&v.id===a?.id?J("Chosen","good"):l}</legend>
    ${rr(`time ${v.id}`,It,o.availability(v),E=>d([v],E))}</fieldset>`,f=r.length===1?i`<h3>Can you come?</h3>`:i`<h3>When can you come?</h3>
    <div class="actions">
      <button type="button" class="small" @click=${()=>d(r,"yes")}>Yes to all</button>
      <button type="button" class="small" @click=${()=>d(r,"no")}>No to all</button>
      <small class="muted">Blank counts as no.</small>
      <dd-room-reader .token=${t.token} .photo=${e.photo} .question=${"times"} @reading=${c}></dd-room-reader>
    </div>`;return i`<div class="stack tight question">${f}${A(r,({id:v})=>v,p)}</div>`}function ir({room:e},t,o,n){if(o.length===0)return l;let r=(c,m)=>n({jobs:nr(c,m)}),s=A(o,({id:c})=>c,c=>i`<fieldset class="wish">
    <legend class="job">${$(c.title)}</legend>${_o(c,e.mine.seat)}
    ${c.detail&&c.detail!==c.title?i`<small>${$(c.detail)}</small>`:l}
    ${t.isAsked(c)?rr(`job ${c.id}`,Ms,t.want(c),m=>r([c],m)):l}
  </fieldset>`);if(t.away){let c=o.some(m=>t.holds(m));return i`<details ?open=${c}><summary>${c?"Keep a job anyway?":"Help with a job anyway"}</summary>
      <div class="stack tight">${s}</div></details>`}let a=o.filter(c=>t.isAsked(c)),d=()=>r(a.filter(c=>t.want(c)!=="take"),"refuse");return i`<div class="stack tight question">
    <div><h3>${Pn(e)}</h3><small class="muted">Everybody sees what you pick.</small></div>${s}
    <div class="actions" ?hidden=${a.length<2}>
      <button type="button" class="small" @click=${d}>I can't do any of the rest</button></div></div>`}var Zt=({state:e},t)=>Object.values(e.events??{}).filter(({type:o})=>o===`coalition.${t}`).sort((o,n)=>o.seq-n.seq);function Fo(e){let t=Zt(e,"charter"),o=Zt(e,"decide").findLast(({on_behalf_of:n,payload:r})=>n===e.room.mine.seat&&r.consent&&r.subject?.kind==="charter");return{now:t.at(-1)?.payload??{},before:t.slice(0,-1).findLast(({seq:n})=>!o||n<o.seq)?.payload}}var Xt=(e,t)=>Zt(e,"commit").findLast(({payload:o})=>o.task_id===t.id)?.on_behalf_of,ar=(e,t)=>Zt(e,"observe").some(({on_behalf_of:o,payload:{content:n=""}})=>o===t.by&&n.includes(`"for":"${t.id}"`)&&n.includes('"status":"discarded"')),lr=({state:e})=>Object.values(e.events??{}).reduce((t,{seq:o})=>Math.max(t,o),0);var dr=e=>JSON.stringify(e?.overview&&[e.mine.asks.map(({interrupt_id:t,message:o,options:n})=>[t,o,n]),e.plans.map(({id:t,jobs:o})=>[t,o]),e.when.slot,e.overview.you.next==="agree"&&e.overview.digest,e.overview.jobs.map(({id:t,title:o})=>[t,o]),e.devices.filter(({owner:t,state:o})=>t===e.mine.seat&&o==="tested").map(({device:t})=>t)])??"";function je(e,t,o,n,r,s){let a=async()=>{for(let d of r)await j(e,n,d);e.show(""),scrollTo(0,0)};return i`${mt(JSON.stringify(r),_(e,t,o,a,{...s,disabled:!e.armed}))}`}var We=(e,t,o,n,r,s)=>je(e,t,o,"/v1/agent/answers",n.map(({interrupt_id:a})=>({interrupt_id:a,consent:r,choice:s})),{style:r?"primary":"",about:x(n[0]?.message??"")}),qe=e=>e.overview.you.signs.find(({kind:t})=>t==="charter");function eo(e){let{room:t}=e,{deciders:o=So(t).map(({seat:p})=>p),rules:n=[],deadline:r=t.closes}=Fo(e).now,s=o.filter(p=>p!==t.mine.seat),a=s.filter(p=>(V(t,p)?.state??"open")!=="open").map(p=>de(t,p)),d=s.length-a.length,c=d>0?[`${F(d,"person","people")} still to join`]:[],m=[...a,...t.open_ended&&t.phase==="gather"?["whoever joins"]:c];return{company:u(m.length>0?`with ${Qe(m)}`:"on your own"),terms:i`The room stays open until ${Pe(r)}.
      ${n.length>0?i`Its rules:<ul class="bullets">${n.map(p=>i`<li>${u(p)}</li>`)}</ul>`:l}`}}function cr(e){let{room:t}=e,{now:o,before:n}=Fo(e);if(!n)return"";let r=(p=[],f=[])=>p.filter(v=>!f.includes(v)),s=(p,f)=>{let v=t.seats.filter(({seat:E,you:oe,state:Ke})=>p.includes(E)&&!oe&&Ke!=="open").map(({label:E})=>E);return v.length>0&&`${Qe(v)} ${v.length>1?"are":"is"} ${f}.`},{overview:a}=t,d=me(a)?`The date is now ${pe(a)}.`:"There are later dates to choose from.",[c,m]=[r(n.deciders,o.deciders),r(o.deciders,n.deciders)];return[s(c,"no longer in"),s(m,"now in"),m.includes(t.mine.seat)&&"You are now in.",c.filter(p=>!V(t,p)).length>m.length&&!t.open_ended&&"Fewer people have joined than expected.",o.deadline!==n.deadline&&d].filter(Boolean).join(" ")||"The group has changed since you last said yes."}function Fs(e,t){let{interrupt_id:o,options:n=[]}=t,r=(s,a,d)=>We(e,o,s,[t],a,d);return ce("Your decision is needed",i`<p>${u(t.message)}</p>${e.actions.error(o)}
    ${n.length>0?i`<div class="stack tight">${n.map(s=>r(u(s.label),!0,s.id))}</div>`:l}
    <div class="actions">${n.length>0?l:r("Accept",!0)}${r("Decline",!1)}</div>`)}function Lo(e){let t=e.plans.flatMap(o=>Ae(e,o));return e.mine.asks.filter(o=>!["charter","commitment"].includes(o.kind)&&!t.includes(o))}var mr=e=>A(Lo(e.room),t=>t.interrupt_id,t=>Fs(e,t));var to=16e3,oo=20,Ls=1600;function Bs(e){let t=new DataView(new ArrayBuffer(44+2*e.length));for(let[o,n]of[[0,"RIFF"],[8,"WAVEfmt "],[36,"data"]])[...n].forEach((r,s)=>t.setUint8(o+s,r.charCodeAt(0)));for(let[o,n]of[[4,t.byteLength-8],[16,16],[24,to],[28,2*to],[40,2*e.length]])t.setUint32(o,n,!0);for(let[o,n]of[[20,1],[22,1],[32,2],[34,16]])t.setUint16(o,n,!0);return e.forEach((o,n)=>t.setInt16(44+2*n,Math.max(-1,Math.min(1,o))*32767,!0)),new Blob([t],{type:"audio/wav"})}async function Bo(e){let t=await new OfflineAudioContext(1,1,to).decodeAudioData(await e.arrayBuffer()).catch(()=>{throw new D("bad_audio","the browser cannot read this recording","record it again, or type the words")});return Bs(t.getChannelData(0).subarray(0,oo*to))}async function pr(e){let t=await Promise.resolve().then(()=>navigator.mediaDevices.getUserMedia({audio:!0})).catch(()=>{throw new D("no_microphone","the browser gives this page no microphone","allow it in the browser, which needs HTTPS, or type the words")});try{let o=new MediaRecorder(t),n=new Promise(r=>o.addEventListener("dataavailable",({data:s})=>r(s)));return o.start(),e.aborted||await new Promise(r=>AbortSignal.any([e,AbortSignal.timeout(oo*1e3)]).addEventListener("abort",r)),o.stop(),await Bo(await n)}finally{for(let o of t.getTracks())o.stop()}}async function no(e){let t=await createImageBitmap(e).catch(()=>{throw new D("bad_image","the browser cannot read this file as a picture","choose a PNG, JPEG or WebP file")}),o=Math.min(1,Ls/Math.max(t.width,t.height)),n=new OffscreenCanvas(Math.ceil(t.width*o),Math.ceil(t.height*o));return n.getContext("2d")?.drawImage(t,0,0,n.width,n.height),n.convertToBlob({type:"image/jpeg",quality:.85})}var ae=class extends k{constructor(){super(...arguments);this.token="";this.photo=!1;this.voice=!1;this.question="";this.actions=new L(this);this.speak=()=>{this.recording?this.recording.abort():this.actions.run("read",async()=>{let o=await pr((this.recording=new AbortController).signal).finally(()=>this.recording=void 0);this.isConnected&&this.report({via:"voice",words:(await C("/v1/room/voice",{token:this.token,body:o})).text})})};this.look=o=>{let n=o.target,r=n.files?.[0];n.value="";let s=this.question?`question_id=${encodeURIComponent(this.question)}`:"purpose=say";r&&this.actions.run("read",async()=>this.report({...await C(`/v1/room/photo?${s}`,{token:this.token,body:await no(r)}),via:"photo"}))}}disconnectedCallback(){super.disconnectedCallback(),this.recording?.abort()}report(o){this.dispatchEvent(new CustomEvent("reading",{detail:o}))}render(){let o=this.voice&&"mediaDevices"in navigator&&"MediaRecorder"in window;if(!o&&!this.photo)return l;let n=this.actions.busy("read")&&!this.recording;return i`
      ${o?i`<button type="button" class=${this.recording?"danger":"quiet"} ?disabled=${n} @click=${this.speak}>${B("microphone")}${this.recording?"Stop":"Speak"}</button>`:l}
      <button type="button" class="quiet" ?hidden=${!this.photo} ?disabled=${this.actions.busy("read")} @click=${()=>this.querySelector("input")?.click()}>${B("camera")}Photo</button>
      <input type="file" accept="image/*" hidden @change=${this.look} />
      <span class="muted" role="status">${this.recording?`Listening for up to ${oo} s\u2026`:n?"Reading\u2026":""}</span>
      ${this.actions.error("read")}`}};h([g({attribute:!1})],ae.prototype,"token",2),h([g({type:Boolean})],ae.prototype,"photo",2),h([g({type:Boolean})],ae.prototype,"voice",2),h([g()],ae.prototype,"question",2),h([b()],ae.prototype,"recording",2),ae=h([w("dd-room-reader")],ae);var ur=e=>e.kind==="slots"||e.multiple,Js=e=>Ot(e).map(t=>({id:t.id,label:R(t)}));function hr({status:e,answer:t}){return e!=="answered"||t===void 0||t===null?[]:[t].flat().map(String)}function fr(e,t){let{id:o,kind:n}=e;if(ur(e))return t.has(o)?t.getAll(o).filter(Boolean):void 0;if(y(t,o)!=="")return n==="amount"?Number(y(t,o)):Y(200,"An answer",y(t,o))}var Ws=e=>e.target.closest("fieldset")?.querySelectorAll("input[name]")??[];function qs(e){let t=[e.detail.answer??e.detail.words].flat().map(String);for(let o of Ws(e))o.type==="checkbox"||o.type==="radio"?o.checked=t.includes(o.value):o.value=t[0]??""}var Hs=(e,t,o,n)=>A(o,({id:r,label:s})=>r+s,({id:r,label:s})=>i`<label class="choice">
    <input name=${e} type=${t} value=${r} ?checked=${n.includes(r)} />${u(s)}</label>`);function zs(e,t){let{id:o,kind:n}=t,[r,s]=[x(t.text),hr(t).join(", ")];return n==="text"?i`<input name=${o} autocomplete="off" aria-label=${r} value=${s} />`:n==="amount"?i`<div class="row amount"><input name=${o} type="number" min="0" max=${t.max??l} step="any" aria-label=${r} value=${s} />${u(t.unit??"")}</div>`:i`<div class="choices">${Hs(o,ur(t)?"checkbox":"radio",n==="slots"?Js(e):t.options,hr(t))}</div>`}function gr({room:e,seat:t},o){let n=i`<div class="actions"><dd-room-reader .token=${t.token} .photo=${e.photo} .voice=${e.voice&&o.kind==="text"} .question=${o.id} @reading=${qs}></dd-room-reader></div>`,r=o.public?J("Everybody sees this","warn"):J("Private","good");return i`<fieldset class="stack tight question"><legend>${u(o.text)} ${r}</legend>
    ${o.why?i`<p class="muted">${u(o.why)}</p>`:l}
    ${zs(e,o)}${n}</fieldset>`}var fe=e=>re(e)&&e.overview.you.next==="answer",le=({room:e,panel:t})=>fe(e)||re(e)&&t==="answers";function ro({room:e,panel:t}){let o=e.mine.brief.filter(({id:r})=>r!=="times"),n=o.length>0&&o.every(({status:r})=>r==="answered"||r==="skipped");return t!=="answers"&&n}function so(e){let{mine:{brief:t},overview:o}=e.room,n=t.length===0||t.some(({id:r})=>r==="hours");return le(e)&&n&&!ro(e)?o.jobs:[]}function vr(e){return ro(e)?[]:e.room.mine.brief.filter(t=>t.id.includes(":")&&!(t.public&&t.status==="answered"))}function Us(e,t){let o=fr(e,t),n=e.status==="answered";if(o===void 0)return n?[{question_id:e.id,skip:!0}]:[];let r=JSON.stringify(o)===JSON.stringify(e.answer);return n&&r?[]:[{question_id:e.id,value:o}]}var yr=(e,t,o,n)=>i`<div>
  <label class="choice"><input type="checkbox" .checked=${o}
    @change=${r=>n(r.target.checked)} />${e}</label>
  <small class="muted">${t}</small></div>`,ue=class extends k{constructor(){super(...arguments);this.taps={times:{},jobs:{}};this.shares=!0;this.countMeIn=!0;this.tap=({times:o,jobs:n})=>{this.taps={times:{...this.taps.times,...o},jobs:{...this.taps.jobs,...n}}}}willUpdate(){if(this.hasUpdated)return;let{room:o,seat:n}=this.context,{you:r}=o.overview,s=Object.keys(r.times).length>0,a=!s&&!tt(o)?.answered&&!ro(this.context);this.shares=r.shares||!s&&(n.sharesTimes??a),this.countMeIn=r.counted_in||a}offersCounting(o){let{upgraded:n,overview:{you:r,jobs:s}}=this.context.room;return n&&(!o.away||r.counted_in||s.some(a=>o.want(a)==="take"))}async send(o,n){let{context:r}=this,s={...o.answer(so(r)),share:o.times.length>0?this.shares:void 0,charter:qe(r.room)?.revision,count_me_in:this.offersCounting(o)?this.countMeIn:void 0};for(let a of vr(r).flatMap(d=>Us(d,n)))await j(r,"/v1/room/brief",a);await C("/v1/room/answer",{token:r.seat.token,body:s}),M(Object.assign(r.seat,{sharesTimes:s.share})),r.show(""),scrollTo(0,0)}render(){let{context:o}=this,{room:n,actions:r,armed:s,panel:a}=o,d=new Gt(n.overview,this.taps),c=qe(n)&&eo(o),m=r.busy("answer"),p=d.times.length>1?"There are new dates":"The date has changed";return ce(ro(o)?p:"Your answer",i`
      <form class="stack" tabindex="-1" aria-label="Your answer" ?data-panel=${a==="answers"}
        @submit=${r.submit("answer",f=>this.send(d,f))}>
        ${sr(o,d,this.tap)}${ir(o,d,so(o),this.tap)}
        ${A(vr(o),({id:f})=>f,f=>gr(o,f))}
        ${this.renderBoxes(d)}
        ${c&&i`<div class="muted">By sending, you agree to plan this ${c.company}.
          ${c.terms}</div>`}
        ${r.error("answer")}
        <div class="actions">
          <button class="primary" ?disabled=${m||!s}>${m?"Sending\u2026":"Send my answer"}</button>
          ${fe(n)?l:P(o,"","Cancel")}</div>
      </form>`)}renderBoxes(o){let n=o.overview.you.shares?" What you shared before stays in the room's log.":"",r=this.shares?"":`Once the time is set, they still learn if you are not coming.${n}`,s=yr("Let the others see my answer",r,this.shares,d=>this.shares=d),a=yr("Count me in unless the time or my job changes","The room then signs for you, with your key, which this cluster's voters (its servers) hold.",this.countMeIn,d=>this.countMeIn=d);return i`<div class="question">
      ${o.times.length>0?s:l}${this.offersCounting(o)?a:l}</div>`}};h([g({attribute:!1})],ue.prototype,"context",2),h([b()],ue.prototype,"taps",2),h([b()],ue.prototype,"shares",2),h([b()],ue.prototype,"countMeIn",2),ue=h([w("dd-room-answer")],ue);function Ys(e,t){let o=e.get(t);return o instanceof File&&o.size>0?o:void 0}async function Ks(e){let[t,o,n]=["template","video","voice"].map(r=>Ys(e,r));if(t)return{template:await t.text()};if(!o&&!n)throw new D("malformed","nothing describes the sensor","choose a template, or a video if the room has a model");return{video:o,voice:n&&await Bo(n)}}function Vs(e){let t=c=>c.split(":").reduce((m,p)=>m*60+Number(p),0),[o,n,r]=[y(e,"from"),y(e,"until"),Number(y(e,"duration"))],s=1440,a=(t(n)-t(o)+s)%s;if((a===0&&o==="00:00"?s:a)<r)throw new D("malformed","no slot fits between these times","choose a later end, or a shorter slot");let d={template:"resource",name:y(e,"label"),windows:[{start:o,end:n}],duration:r,limit:Number(y(e,"limit")),prerequisites:y(e,"prerequisite")?[y(e,"prerequisite")]:void 0};return{template:JSON.stringify(d),time_zone:Ie()}}function br({room:e,seat:t,actions:o},n,r,s,a){let d=`mint ${n}`,c=o.submit(d,async(m,p)=>{let f=new FormData;for(let[v,E]of Object.entries({label:y(m,"label"),needs:JSON.stringify(m.getAll("need")),...await s(m)}))E&&f.set(v,E);await C("/v1/room/mint",{token:t.token,body:f}),p.reset()});return i`<form class="stack" aria-label="New ${n}" @submit=${c}>
    <p class="muted">${r} It is tested first, and takes part once you approve it. Do both before everybody has answered.</p>
    <label>Name of the ${n}<input name="label" required maxlength="40" /></label>
    ${e.needs.length>0?i`<fieldset><legend>What needs it?</legend>${e.needs.filter(({status:m})=>m!=="replaced").map(m=>i`<label class="choice"><input type="checkbox" name="need" value=${m.id} />${u(m.title)}</label>`)}</fieldset>`:l}
    ${a}${o.error(d)}<div class="actions"><button ?disabled=${o.busy(d)}>${o.busy(d)?"Testing\u2026":`Add the ${n}`}</button></div>
  </form>`}var Qs=({photo:e,voice:t})=>i`
  <label>Template<input type="file" name="template" accept=".json,application/json" /><small>A JSON file that lists its readings and their thresholds.</small></label>
  ${e?i`<label>Or a short video of it<input type="file" name="video" accept="video/mp4,video/webm" /><small>MP4 or WebM, up to 20 MiB.</small></label>
    <label ?hidden=${!t}>And a voice note<input type="file" name="voice" accept="audio/*" /></label>`:l}`,Gs=i`
  <div class="pair"><label>Free from<input type="time" name="from" required value="09:00" /></label><label>Until<input type="time" name="until" required value="21:00" /></label></div>
  <small class="muted">Every day, in your time zone. One booking takes as many slots as the event needs.</small>
  <div class="pair"><label>Minutes a slot<input type="number" name="duration" required min="1" max="1440" value="60" /></label>
    <label>Most bookings<input type="number" name="limit" required min="1" value="2" /></label></div>
  <label>A condition that you vouch for<input name="prerequisite" maxlength="120" placeholder="Optional, such as: The key is back" /></label>`,wr=e=>At(e)?i`
  ${N("Add a sensor",br(e,"sensor","A sensor measures something, as a thermometer does.",Ks,Qs(e.room)))}
  ${N("Add something to book",br(e,"resource","A resource, such as a van or a meeting room, offers its free times.",Vs,Gs))}`:l;var io="no-contact-details-in-room",ao=(e="")=>O("accent","Share this with everybody in the room?",i`
  <div class="stack tight">It has contact details, so it was not sent yet. Once shared, it stays in the room's log.
    <div class="actions"><button name="share" value=${e}>Yes, share it</button></div></div>`),$r=e=>/^\+?[\d ()./-]+$/.test(e)&&!e.includes("(0)")?i`<a class="phone" href="tel:${e.replace(/[^\d+]/g,"")}">${u(e)}</a>`:u(e);function kr(e){let{room:t,panel:o}=e;if(t.phase==="ended"||!t.upgraded)return l;let n=tt(t)?.phone??"";if(o!=="phone")return P(e,"phone",`${n?"Change":"Share"} my phone number`);let r=i`<label>Your phone number<input name="phone" type="tel" autocomplete="tel" value=${n} />
    <small>Everybody in the room sees it, also those who join later.
      Empty the field to hide it again; it stays in the room's log.</small></label>`;return be(e,"Save the number",r,s=>j(e,"/v1/room/phone",{phone:y(s,"phone")}))}var Jo=(e,t)=>t.by==="person"||V(e,t.seat)?.kind==="agent",Zs=(e,t)=>i`<li>${Dt(e,t.seat)}<div class="bubble">
  <div class="row"><strong>${I(e,t.seat)}</strong>${t.by==="agent"?J("Agent","accent"):l}<span class="muted">${Ne(t.at)}</span></div>
  <p class="prose">${$(t.text)}</p></div></li>`,Xs=({policy:e,explain:t})=>e===io?ao():O("warn","This was not sent",u(t)),ge=class extends k{constructor(){super(...arguments);this.words="";this.actions=new L(this);this.lastSent="";this.send=this.actions.submit("say",async o=>{let{room:n,seat:r}=this.context;this.stopped=this.suggestion=void 0,this.lastSent=Y(500,"The message",this.words.trim());let s={text:this.lastSent,via:this.via,share:o.has("share")||void 0};this.stopped=(await C("/v1/room/say",{token:r.token,body:s})).stopped,!this.stopped&&([this.words,this.via]=["",void 0],n.model&&ye(n)&&this.suggest(this.lastSent))});this.take=({detail:o})=>{[this.words,this.via]=[o.words,o.via],this.querySelector("[name=text]")?.focus()}}updated(){let[o,n]=[this.querySelector(".talk"),this.context.room.talk.at(-1)?.id];o&&this.lastShown!==n&&(o.scrollTop=o.scrollHeight),this.lastShown=n}async suggest(o){let n=await C("/v1/room/suggest",{token:this.context.seat.token,body:{text:o}}).catch(()=>{});o===this.lastSent&&(this.suggestion=n?.suggestion)}render(){let{room:o}=this.context,n=o.talk.filter(r=>Jo(o,r));return o.phase==="ended"&&n.length===0?l:T("Chat",i`
      ${n.length>0?i`<div class="talk" role="log" aria-label="Messages" tabindex="0"><ul>${n.map(r=>Zs(o,r))}</ul></div>`:l}
      ${o.phase==="ended"?l:this.renderForm(o)}`,o.phase==="ended"?void 0:i`<span class="muted">Messages never change the plan</span>`)}renderForm(o){let n=this.actions.busy("say");return i`<form class="stack tight" @submit=${this.send}>
      <div class="link-field"><label>Message to the room
        <input name="text" required autocomplete="off" ?readonly=${n} .value=${U(this.words)} @input=${r=>this.words=r.target.value} /></label>
        <button ?disabled=${n}>Send</button></div>
      <div class="actions"><dd-room-reader .token=${this.context.seat.token} .voice=${o.voice} .photo=${o.photo} @reading=${this.take}></dd-room-reader></div>
      ${this.stopped?Xs(this.stopped):l}${this.actions.error("say")}
      ${this.suggestion?this.renderSuggestion(this.suggestion):l}
    </form>`}renderSuggestion(o){let{context:n}=this,r=()=>this.suggestion=void 0,s=async()=>{o.want==="times"?n.show(S(n.room)?"changes":"answers"):await j(n,"/v1/room/job",{need_id:o.need_id,want:o.want}),r()},a=o.want==="times"?"change your times":i`${o.want==="take"?"take":"turn down"} “${$(ot(n.room,o.need_id))}”`;return O("accent",i`Do you want to ${a}?`,i`<div class="stack tight">An AI model guessed this from your message. Nothing has changed yet.
      <div class="actions">${_(n,"suggestion","Yes, change it",s)}<button type="button" @click=${r}>No, just chatting</button></div>
      ${n.actions.error("suggestion")}</div>`)}};h([g({attribute:!1})],ge.prototype,"context",2),h([b()],ge.prototype,"words",2),h([b()],ge.prototype,"stopped",2),h([b()],ge.prototype,"suggestion",2),ge=h([w("dd-room-talk")],ge);var Wo=(e,t)=>t.length===0?l:N(e,i`<ul class="rows">${t}</ul>`),ei=e=>Wo("What the agents said",[...e.talk.filter(t=>!Jo(e,t)),...e.mine.feed].sort((t,o)=>Date.parse(t.at)-Date.parse(o.at)).map(t=>i`<li><span class="grow">${u(t.text)}<small>For ${I(e,t.seat)} · ${Ne(t.at)}</small></span></li>`)),ti=e=>Wo("Held back",e.stops.map(t=>i`<li><span class="grow">
  A ${t.to==="search"?"search":t.to==="image"?"request for a picture":"message"} from ${I(e,t.seat)}
  <small>${u(t.explain)}</small><small>${Ne(t.at)}</small></span></li>`)),oi={psi:"Compared answers privately",plan:"Worked out a plan",steward:"Checked a step against the room's rules"},ni=e=>Wo("Activity",e.activity.toReversed().map(t=>{let o=Object.entries(oi).find(([n])=>t.tool.startsWith(`${n}:`))?.[1];return i`<li><span class="grow">${I(e,t.seat)}: ${u(o??Ge(t.tool.replace(":",", ")))}
    ${o?l:i`<small>${u([t.args,t.result].filter(Boolean).join(": "))}</small>`}<small>${Ne(t.at)}</small></span>
    ${t.status==="failed"?Z(t.status):l}</li>`})),ri=(e,t)=>JSON.parse(JSON.stringify(t),(o,n)=>typeof n=="string"&&["value","assignee","detail","label","yourPart"].includes(o)?n.replace(/[\w-]*\d\b/g,r=>V(e,r)?.label??r):n);function si({room:e,door:t},o){let n=({detail:r})=>r.name==="consent.open"&&document.querySelector(".turn button.primary")?.focus();return!e.pack||o.length===0?l:N("The template's overview",o.map(r=>i`<dd-surface
    .messages=${xn([r,e.seats],()=>ri(e,r))} .door=${t} .events=${["consent.open"]} @surface-event=${n}></dd-surface>`))}function xr(e,t){let{room:o,state:{cost_meter:n}}=e,r=[n?.calls?i`<p class="muted">${F(n.calls,"call")} to an AI model, for ${vt(n.spent)} ${u(n.currency)}</p>`:l,ei(o),ti(o),ni(o),si(e,t),wr(e)];return r.every(s=>s===l)?l:N("Behind the scenes",r)}function ii({state:e},{device:t}){let o=e.events?.[t]?.payload?.content,n=JSON.parse(o??"{}").config?.fields;return(Array.isArray(n)?n:[]).filter(r=>kn(r)&&typeof r.id=="string"&&typeof(r.unit??"")=="string")}var Tr=(e,t="")=>`${vt(e)} ${t}`.trim();function ai(e,{id:t,unit:o,threshold:n,lower_threshold:r}){let s=e.readings.find(({field:c})=>c===t),a=(c,m)=>typeof m=="number"?i`<small>Alarm ${c} ${u(Tr(m,o))}</small>`:l,d=s?.under?"Under its threshold":"Over its threshold";return i`<li><span class="grow">${u(t)}${a("below",r)}${a("above",n)}</span>
    ${s?i`<strong ${xt(String(s.value))}>${u(Tr(s.value,o))}</strong>`:i`<span class="muted">No reading</span>`}${s?.over?J(d,"bad"):l}</li>`}var li=({room:e},{hours:t,minutes:o=0,limit:n=0,prerequisites:r,holds:s,time_zone:a})=>i`
  ${wn([["Open",t.join(", ")],["Time zone",a?.replaceAll("_"," ")],["Slots",`${Mn(o)}, at most ${F(n,"booking")}`],["Conditions",r.length>0?u(r.join("; ")):void 0]])}
  ${s.length>0?i`<ul class="rows" aria-label="Bookings">${s.map(d=>i`<li><span class="grow job">${u(ot(e,d.need_id))}<small>${R(d)}</small></span>${Z(d.status)}</li>`)}</ul>`:l}`;function di({room:e,seat:t,actions:o},{device:n},r){let s=(d,c)=>o.submit(n,async(m,p)=>{let f=new FormData;f.set("device",n),f.set(d,await c(m));let{accepted:v}=await C("/v1/room/mint/frame",{token:t.token,body:f});if(!v)throw new D("no_reading","the model found no reading in the photo","take another, or enter the values");p.reset()});return i`<details><summary>Report a reading</summary><div class="stack">
    <form class="link-field" @submit=${s("values",d=>JSON.stringify(Object.fromEntries(r.filter(({id:c})=>y(d,c)).map(({id:c})=>[c,Number(y(d,c))]))))}><div class="stack tight">${r.map(({id:d,unit:c})=>i`<label>${u(c?`${d} (${c})`:d)}<input type="number" step="any" name=${d} ?required=${r.length===1} /></label>`)}</div><button ?disabled=${o.busy(n)}>Report it</button></form>
    ${e.photo?i`<form class="link-field" @submit=${s("frame",d=>no(d.get("frame")))}>
      <label>Or a photo of its display<input type="file" name="frame" required accept="image/*" /></label><button ?disabled=${o.busy(n)}>Read</button></form>`:l}
  </div></details>`}function ci(e,t){let{room:o,actions:n}=e,{device:r,label:s,owner:a,state:d,needs:c}=t,[m,p,f]=[a===o.mine.seat&&o.phase!=="ended",t.template==="resource",ii(e,t)];return i`<div class="stack tight thing" role="group" aria-label=${x(s)}>
    <div class="row"><span class="grow"><strong>${u(s)}</strong><small>Owner: ${I(o,a)}</small>
      ${c.length>0?i`<small>For ${u(c.map(v=>ot(o,v)).join(", "))}</small>`:l}</span>${d==="seated"?Z("in use","good"):Z(d)}</div>
    ${p?li(e,t):i`<ul class="rows">${f.map(v=>ai(t,v))}</ul>`}
    ${d==="late"?i`<p class="muted">Planning began before it was approved, so it takes no part.</p>`:l}
    ${m&&d==="tested"?i`${p?i`<p>If you approve it, the room signs its bookings, their conditions and their cancellations in your name.</p>`:l}
      ${je(e,r,"Approve it","/v1/room/mint/approve",[{device:r}],{style:"primary",about:x(s)})}`:l}
    ${m&&d==="seated"&&!p?di(e,t,f):l}${n.error(r)}</div>`}var Cr=e=>e.room.devices.length===0?l:T("Sensors and bookings",A(e.room.devices,({device:t})=>t,t=>ci(e,t)));var ve=(e,t)=>new D(e,`the log is refused: ${t}`,"keep the file, and tell the other members"),jr=async e=>gn(new Uint8Array(await crypto.subtle.digest("SHA-256",ft($o(e)))));async function mi(e,{x:t}){let[o,,n=""]=e.sig.split("."),r=gt(ft($o({...e,sig:void 0,seq:void 0,ts:void 0,prev_hash:void 0}))),s=await crypto.subtle.importKey("raw",wo(t),"Ed25519",!1,["verify"]);return crypto.subtle.verify("Ed25519",s,wo(n),ft(`${o}.${r}`))}async function pi(e,t){let{coalition_id:o,host_card_url:n,created_at:r}=e,s=new Map([["host",e.host_key]]),a={entries:0,signatures:0,head:await jr({coalition_id:o,host_card_url:n,created_at:r})};for(let{event:d,stub:c,agent:m}of t){let p=++a.entries,f=d?.type==="coalition.projection",v=d?f?d.payload.source:{...d,hash:await jr(d)}:c;if(v?.seq!==p)throw ve("seq_gap",`entry ${p} is missing`);if(v.prev_hash!==a.head)throw ve("chain_mismatch",`entry ${p} does not follow from what comes before it`);if(a.head=v.hash,!d)continue;if(d.coalition_id!==o)throw ve("coalition_mismatch",`entry ${p} belongs to another room`);d.type==="coalition.join"&&m&&d.on_behalf_of!=="host"&&s.set(d.on_behalf_of,m);let E=s.get(f?"host":d.on_behalf_of);if(E&&!await mi(d,E))throw ve(f?"projection_signature":"envelope_signature",`the signature of entry ${p} does not hold`);E&&a.signatures++}return a}async function Sr(e,t){if(!isSecureContext)throw new D("needs_https","the browser checks a log only over HTTPS","download it, and run deliberd coalition verify FILE");try{let[o,...n]=e.trimEnd().split(`
`).map(s=>JSON.parse(s));if(o.coalition_id!==t.room)throw ve("coalition_mismatch","it belongs to another room");if(o.host_key.x!==t.hostKey)throw ve("host_key_mismatch","its host key is not the one that you got when you joined");let r=await pi(o,n);if(r.entries!==o.size||r.entries<t.seen)throw ve("seq_gap",`it has ${r.entries} entries and should have ${Math.max(o.size,t.seen)}`);return r}catch(o){throw o instanceof DOMException&&o.name==="NotSupportedError"?new D("no_ed25519","this browser cannot check Ed25519 signatures","download the log, and run deliberd coalition verify FILE"):o instanceof D?o:ve("schema_invalid","a line is not an entry of a log")}}var He=class extends k{constructor(){super(...arguments);this.actions=new L(this);this.fetchLog=()=>Ze("/v1/log",{token:this.context.seat.token},o=>o.text());this.save=()=>{this.actions.run("save",async()=>wt(`room-${this.context.seat.room}.jsonl`,this.refused??await this.fetchLog()))};this.verify=()=>{this.actions.run("verify",async()=>{let{seat:o,state:n}=this.context,r=Object.values(n.events??{}).reduce((s,{seq:a})=>Math.max(s,a),0);this.checked=void 0,this.refused=await this.fetchLog(),this.checked=await Sr(this.refused,{...o,seen:r}),this.refused=void 0})}}render(){let{checked:o}=this;return i`<div class="stack">
      <p>The log is a signed record of every step, without the others' private answers.</p>
      ${o?O("good","The log is verified",i`This browser checked the chain of ${F(o.entries,"entry","entries")}, and ${F(o.signatures,"signature")}.
        The last hash is the same for every member: <code class="head-hash">${o.head}</code>`):l}
      ${this.actions.error("verify")}${this.actions.error("save")}
      <div class="actions"><button ?disabled=${this.actions.busy("save")} @click=${this.save}>Download the log</button>
        ${isSecureContext?i`<button ?disabled=${this.actions.busy("verify")} @click=${this.verify}>Verify the log</button>`:l}</div>
    </div>`}};h([g({attribute:!1})],He.prototype,"context",2),h([b()],He.prototype,"checked",2),He=h([w("dd-room-log")],He);function Rr(e){Lt(e),W("/rooms")}var Ho=e=>i`<div class="actions"><button class="danger" @click=${()=>Rr(e)}>Forget this room in this browser</button></div>`,qo=e=>e===0?"less than a day":F(e,"day");function hi({keeping:{readable_days:e,archive_after_days:t,bytes_limit:o},phase:n,closes:r}){return i`<ul class="bullets">
    <li>${n==="ended"?"Private answers have been erased.":`The room ends by ${Pe(r)}. Private answers are erased when it ends.`}</li>
    <li>You can read the room for ${qo(e)} after its end.</li>
    ${t===void 0?l:i`<li>It moves to the server's archive ${qo(t)} after its end.</li>`}
    <li>Names, messages and notes stay on the server until whoever runs it erases them.</li>
    ${o&&n!=="ended"?i`<li>A room holds up to ${Math.round(o/2**20)} MB.</li>`:l}</ul>`}var Or=({room:e})=>e.phase!=="ended"?l:T(e.ended==="cancelled"?"This was cancelled":"This room has ended",i`<p>You can read it for ${qo(e.keeping.readable_days)} after its end, so copy what you want to keep.</p>`);function ui(e){let t=ee(e.room).filter(({status:n})=>n!=="done").length,o=(n,r)=>q(e,"end",n,"/v1/coalition/dissolve",{reason:r},{style:"danger"});return N("End the room",i`<p>This ends the room for everybody and erases the private answers. It cannot be undone. ${t>0?`${F(t,"job is","jobs are")} not done.`:""}</p>
    ${e.actions.error("end")}<div class="actions">${o("End as finished","completed")}${o("Call it off","cancelled")}</div>`)}var fi=e=>N("Leave the room",i`<p>Your jobs go back to the others, and you can no longer open the room.</p>${e.actions.error("leave")}
  <div class="actions">${_(e,"leave","Leave for good",()=>j(e,"/v1/room/leave").then(()=>Rr(e.seat)),{style:"danger"})}</div>`);function Er(e){let{room:t,seat:o}=e;return i`${N("What is kept, and for how long",i`${hi(t)}<dd-room-log .context=${e}></dd-room-log>`)}
    ${t.phase==="ended"?Ho(o):S(t)?ui(e):fi(e)}`}function zo(e,[t,...o],n){let{op:r,path:s,value:a}=n;if(t===void 0)return a;let d=()=>new Error(`the patch cannot ${r} ${s}`),c=r==="add"&&o.length===0,m=r==="remove"&&o.length===0;if(Array.isArray(e)){let p=t==="-"?e.length:/^\d+$/.test(t)?Number(t):1/0;if(p>e.length-(c?0:1))throw d();return m?e.toSpliced(p,1):e.toSpliced(p,c?0:1,zo(e[p],o,n))}if(typeof e!="object"||e===null||!c&&!Object.hasOwn(e,t))throw d();return m?Object.fromEntries(Object.entries(e).filter(([p])=>p!==t)):{...e,[t]:zo(e[t],o,n)}}function Ar(e,t){return t.reduce((o,n)=>{if(!["add","replace","remove"].includes(n.op))throw new Error(`the patch has the operation ${n.op}`);let r=n.path.split("/").slice(1).map(s=>s.replaceAll("~1","/").replaceAll("~0","~"));return zo(o,r,n)},e)}var gi=2,vi=200,yi=3e3,lo=class{constructor(t,o){this.host=t;this.token=o;this.surfaces=new Map;this.turn=new yn("feeds",gi,()=>this.restart());this.update=()=>{let{held:t}=this.turn;this.turn.want(!document.hidden),t===this.turn.held&&this.restart()};this.read=t=>async o=>{let n=await o("/v1/feed?log=false",{headers:{Authorization:`Bearer ${this.token()}`}});if(!n.ok||!n.body)throw await $t(n);for await(let{data:r}of vn(n.body)){if(!r)continue;let s=JSON.parse(r);this.take(s),s.type==="STATE_SNAPSHOT"&&t()}};t.addController(this)}hostConnected(){document.addEventListener("visibilitychange",this.update),this.update()}hostDisconnected(){document.removeEventListener("visibilitychange",this.update),this.turn.want(!1),this.running?.abort()}restart(){this.running?.abort(),this.follow((this.running=new AbortController).signal)}async follow(t){for(;!t.aborted&&(!document.hidden||!this.state);){let o=new AbortController,n=()=>this.turn.held||setTimeout(()=>o.abort(),vi);try{await ut(this.read(n),{signal:AbortSignal.any([t,o.signal]),patience:1e4}),await pt(300)}catch(r){if(t.aborted)return;if(o.signal.aborted){await pt(yi);continue}this.error=r,this.host.requestUpdate(),await pt(3e3)}}}take(t){switch(t.type){case"STATE_SNAPSHOT":if(t.snapshot.room&&!t.snapshot.room.when)throw new D("bad_response","this server runs an older version","the page reconnects by itself",{},!0);this.state=t.snapshot,this.error=void 0;break;case"STATE_DELTA":this.state=Ar(this.state,t.delta);break;case"ACTIVITY_SNAPSHOT":t.activityType==="a2ui-surface"&&this.surfaces.set(t.messageId,Dn(this.surfaces.get(t.messageId)??[],t.content.messages));break;case"RUN_ERROR":throw new D(t.code??"run_error",t.message,"the page reconnects by itself",{},!0);default:return}this.host.requestUpdate()}};var Dr=e=>e.normalize("NFKC").replace(/[\p{C}\p{Z}\p{DI}]/gu,"").toLowerCase();function _r(e){let{room:t,seat:o,actions:n}=e,r=et(t).find(({label:d})=>Dr(d)===Dr(o.typedName??""));if(!r||r.you||t.phase==="ended")return l;let s=async()=>{await j(e,"/v1/room/leave"),Lt(o),W(`${H({...o,participant:r.seat})}?twice`,!0)},a=()=>Promise.resolve(M(Object.assign(o,{typedName:void 0})));return ce(i`Somebody called ${u(r.label)} is here already`,i`
    <p>So you are ${I(t,t.mine.seat)}. If you joined before, give up this second place and go back to your first.</p>${n.error("namesake")}
    <div class="actions">${_(e,"namesake","That is me",s)}${_(e,"namesake","I am somebody else",a)}</div>`)}async function Uo(e){let t=e.currentTarget,o=t.closest(".copyable")?.querySelector("input, textarea");if(!o)return;o.focus(),o.setSelectionRange(0,o.value.length);let n=navigator.clipboard?await navigator.clipboard.writeText(o.value).then(()=>!0,()=>document.execCommand("copy")):document.execCommand("copy");t.classList.toggle("copied",n),setTimeout(()=>t.classList.remove("copied"),3e3)}var Se=(e,t)=>i`<div class="link-field copyable">
  <label>${e}<input readonly .value=${t} /></label><button type="button" aria-description=${e} @click=${Uo}>Copy</button></div>`,ze=e=>ht(e)?O("warn","This link works only on this computer","For a phone, the server needs an address that other devices can reach."):l;var bi=4,wi={answer:"answer",charter:"agree",time:"pick a time",plan:"agree",job:"agree"},Yo=(e,t)=>e.overview.people.find(({seat:o})=>o===t.seat);function $i(e,t){let o=Yo(e,t);return o?o.awaited?Z(`yet to ${wi[o.awaited]}`,"warn"):o.coming==="no"?Z("not coming"):o.answered?Z("answered","good"):Z("no answer"):l}var ki=(e,t)=>[t.you&&"you",t.owner&&"organizer",t.kind!=="person"&&!t.label.endsWith(")")&&t.kind,e.pack&&t.role,t.reissued&&`the organizer made ${F(t.reissued,"new link")} for them`].filter(Boolean).join(" \xB7 "),Re=class extends k{constructor(){super(...arguments);this.links={};this.showsAll=!1}async reissue({seat:o,label:n}){if(!confirm(`Make a new link for ${x(n)}? Their old one stops working, and everybody sees that you did this.`))return;let{seat:r}=this.context,{token:s}=await C("/v1/room/reissue",{token:r.token,body:{seat:o}});this.links={...this.links,[o]:ke({room:r.room,hostKey:r.hostKey,participant:o,token:s},ne().origin)}}async release({seat:o}){let{context:n}=this;await j(n,"/v1/room/release",{seat:o});let{room:r}=n;r.begin.can&&!r.open_ended&&Ro(r)===0&&await j(n,"/v1/room/begin"),n.show("")}async expel({seat:o,label:n}){confirm(`Remove ${x(n)}? They lose their jobs and can no longer open the room.`)&&await j(this.context,"/v1/room/remove",{seat:o})}render(){let{room:o}=this.context,n=et(o),r=this.showsAll||n.length<=bi?n:n.filter(c=>{let m=Yo(o,c);return m?.awaited||m?.phone||c.reissued}),s=A(r,({seat:c})=>c,c=>this.renderMember(c)),a=o.open_ended?0:Ro(o),d=i`<ul class="rows" ?hidden=${r.length===0}>${s}</ul>
      <div class="actions">
        <button ?hidden=${r.length===n.length} @click=${()=>this.showsAll=!0}>
          Show all ${n.length}</button>
        ${kr(this.context)}</div>`;return T("People",d,a>0?i`<span class="muted">${a} still to join</span>`:void 0)}renderMember(o){let{context:n}=this,{room:r}=n,s=`person ${o.seat}`,a=Yo(r,o)?.phone,d=S(r)&&!o.you&&["person","agent"].includes(o.kind);return i`<li aria-label=${x(o.label)}>${Dt(r,o.seat)}
      <span class="grow"><strong>${u(o.label)}</strong> ${$i(r,o)}<small>${u(ki(r,o))}</small>
        ${a&&$r(a)}</span>
      ${d?P(n,s,"Options",{style:"quiet",about:x(o.label)}):l}
      ${d&&n.panel===s?this.renderSteps(o,s):l}</li>`}renderSteps(o,n){let{context:r}=this,[s,a]=[this.links[o.seat],x(o.label)];return i`<div class="stack tight below" tabindex="-1" data-panel>
      ${o.state==="late"?l:i`${_(r,n,`Go on without ${a}`,()=>this.release(o))}
        <small class="muted">They can still read along, and join in again.</small>`}
      ${s?[Se(`Send this only to ${a}`,s),ze(s)]:o.kind==="person"?_(r,n,`Make a new link for ${a}`,()=>this.reissue(o)):l}
      ${_(r,n,`Remove ${a}`,()=>this.expel(o),{style:"danger"})}${r.actions.error(n)}</div>`}};h([g({attribute:!1})],Re.prototype,"context",2),h([b()],Re.prototype,"links",2),h([b()],Re.prototype,"showsAll",2),Re=h([w("dd-room-people")],Re);var Nr=e=>e.room.phase==="ended"||re(e.room)||Xe(e.room)?.state!=="late"?l:T("The others went on without you",i`<p>You can read along and chat. To have a say and take a job, join in.</p>${e.actions.error("rejoin")}
    <div class="actions">${q(e,"rejoin","Count me in","/v1/room/rejoin",{},{style:"primary"})}</div>`);var xi=200,Ti=({title:e,everybody:t,places:o,time:n})=>({title:e,everybody:t,places:t?void 0:o.length,time:n&&{start:n.start,end:we(n),all_day:n.all_day}});function co(e,t){let o=(r,s)=>{let a=s.querySelector("dd-job-editor");return j(e,"/v1/room/jobs",{...a?.value,job_id:t?.id})},n=i`<dd-job-editor .job=${t&&Ti(t)}></dd-job-editor>
    ${t&&i`<small class="muted">With a new title or time, those who have the job are asked again.</small>`}`;return be(e,t?"Save the job":"Add the job",n,o)}function Ir(e,t){if(!S(e.room)||!e.room.upgraded)return l;let o=x(t.title),n=async()=>{confirm(`Remove \u201C${o}\u201D from the plan, for everybody?`)&&(await j(e,"/v1/room/jobs",{job_id:t.id,remove:!0}),e.show(""))};return[P(e,`edit ${t.id}`,"Correct the job",{about:o}),_(e,t.id,"Remove the job",n,{about:o,style:"danger"})]}function Pr(e){let t=i`<label>Place<input name="place" autocomplete="off" value=${e.room.overview.place} /></label>`;return be(e,"Save the place",t,o=>j(e,"/v1/room/place",{place:Y(xi,"The place",y(o,"place"))}))}var Ko=e=>S(e)&&(e.upgraded?e.overview.state==="answering":e.begin.can),Vo=e=>e.upgraded?{now:!0}:{};function Mr(e){let{room:t,actions:o}=e;if(!Ko(t))return l;let n=t.model&&t.begin.can&&(t.open_ended||t.begin.open_seats>0),r=(s,a)=>q(e,"begin",s,"/v1/room/begin",{...Vo(t),helpers:a},{style:a?"":"primary"});return i`<div class="stack tight">
    ${r("Plan now",!1)}${n?r("Plan with AI helpers too",!0):l}
    <small class="muted">
      ${t.upgraded?"The others can still answer, and take free places.":"Nobody new can join after that."}
      ${n?"AI helpers can write drafts for you. They cannot do anything in the real world.":""}</small>
    ${o.error("begin")}</div>`}var Ci=2e3;function Fr({seat:e,door:t},o){if(o.text&&o.kind!=="image")return i`<p class="prose">${$(o.text)}</p>`;let n=r=>/^\/v1\/room\/media\/\w+$/.test(r)?Ze(r,{token:e.token},s=>s.blob()):Promise.reject(new Error("not a picture of this room"));return i`<dd-surface .messages=${o.messages} .door=${t} .level=${3} .events=${[]} .media=${n}></dd-surface>`}var Lr=i`<div>${J("Automatic draft: may be wrong","warn")}</div>`;function ji(e,t){let{room:o}=e,n=o.results.findLast(({need_id:r,replaced_by:s,draft:a})=>!a&&[r,s].includes(t.id));return!n?.replaced_by||!n.text||ar(e,n)?l:i`<p class="inset below prose"><span class="muted">${I(o,n.by)} wrote earlier:</span> ${$(n.text)}</p>`}var Qo=(e,t,o)=>q(e,t,"It needs doing again","/v1/room/say",{text:"This needs doing again.",needs:[o.id]},{about:x(o.title)});function Br(e,t,o){let{room:n}=e,[r,s]=[nt(n,t),Ct(n,t)];return i`${r&&(!r.draft||s)?i`<div class="stack tight inset below result">
      ${o?i`<small class="muted">${I(n,r.by)}</small>`:l}
      ${r.draft?Lr:l}${Fr(e,r)}</div>`:l}
    ${ji(e,t)}
    ${s&&r&&t.status==="committed"&&ye(n)?i`<div class="actions below">${q(e,t.id,"Mark done","/v1/room/done",{task_id:t.id},{about:x(t.title)})}</div>`:l}`}function Si(e,t,o){let n=s=>{let a=s.target.closest("form")?.querySelector("[name=result]");a?.setRangeText(o.text??""),a?.focus()},r=(s,a)=>q(e,t,s,"/v1/room/result",{task_id:o.need_id,...a});return i`<div class="stack tight inset result">${Lr}${Fr(e,o)}
    <div class="actions">${r("Use it",{keep:!0})}
      ${o.text&&o.kind!=="image"?i`<button type="button" @click=${n}>Edit it</button>`:l}${r("Discard",{discard:!0})}</div></div>`}var mo=class extends Error{constructor(o){super("the note has contact details");this.finishing=o}};async function Ri(e,t,o){try{await j(e,"/v1/room/result",t)}catch(n){throw n instanceof D&&n.details.policy===io?new mo(o):n}}function Jr(e,t){let{room:o,actions:n}=e,[r,s,a]=[`result ${t.id}`,nt(o,t),t.id],d=s&&!s.draft&&s.kind!=="image"?s.text??"":"",c=n.submit(r,async oe=>{let Ke=Y(Ci,"The note",y(oe,"result")),bo=oe.has("done")||oe.get("share")==="done",as=Ke?{task_id:a,text:Ke,share:oe.has("share")||void 0}:{task_id:a,discard:!0};Ke!==d?await Ri(e,as,bo):s?.draft&&bo?await j(e,"/v1/room/result",{task_id:a,discard:!0}):t.recheck&&await j(e,"/v1/room/result",s?.draft?{task_id:a,discard:!0}:{task_id:a,keep:!0}),bo&&await j(e,"/v1/room/done",{task_id:a})}),[m,p]=[n.busy(r),t.status==="done"],f=t.recheck?i`<button class="primary" ?disabled=${m}>Yes, this is right</button>${p?Qo(e,r,t):l}`:i`${p?l:i`<button class="primary" name="done" ?disabled=${m}>Mark done</button>`}<button ?disabled=${m}>Share the note</button>`,v=n.failure(r),E=i`<form class="stack tight" aria-label=${x(t.title)} @submit=${c}>
    ${s?.draft?Si(e,r,s):l}
    <textarea name="result" rows="2" aria-label="Note for the others" placeholder="Anything the others should know? (optional)" .value=${d}></textarea>
    ${v instanceof mo?ao(v.finishing?"done":""):n.error(r)}
    <div class="actions">${f}</div></form>`;return p&&!t.recheck?i`<details class="question"><summary>Done: ${$(t.title)}</summary>${E}</details>`:i`<div class="stack tight question"><h3 class="job">${$(t.title)}</h3>
    ${t.detail&&t.detail!==t.title?i`<p class="muted">${$(t.detail)}</p>`:l}${E}</div>`}function Wr(e){let{room:t}=e,o=ee(t).filter(({assignee:n,status:r,recheck:s})=>!s&&n===t.mine.seat&&["committed","done"].includes(r));return o.length===0||t.phase==="ended"?l:T("Your jobs",A(o,({id:n})=>n,n=>Jr(e,n)))}function qr(e){let{room:t}=e,o=St(t);return o.length===0?l:ce("Still right?",i`<p class="muted">This was for the earlier date. Now: ${pe(t.overview)}. Change the note if you need to.</p>
    ${A(o,({id:n})=>n,n=>Jr(e,n))}`)}var Hr=e=>e.places.filter(({state:t})=>t==="proposed"||t==="agreed"),po=(e,t)=>t.places.some(({seat:o})=>o===e.mine.seat),ho=(e,t,o,n,r="")=>je(e,t.id,o,"/v1/room/answer",[{jobs:{[t.id]:n}}],{about:x(t.title),style:r}),Go=(e,t,o,n)=>q(e,t.id,i`<span>${o}</span>`,"/v1/room/job",n,{about:x(t.title)});function Oi(e,t,o){let{room:n}=e,r=u(Le(o)),s=Go(e,t,i`Take over from ${r}`,{need_id:o.need_id,want:"take"});if(V(n,o.seat)?.kind!=="person")return s;let a=n.overview.jobs.map(d=>{let c=Hr(d).find(({seat:p})=>p===n.mine.seat),m=i`Swap for “${$(d.title)}” with ${r}`;return c&&Go(e,t,m,{need_id:c.need_id,want:"swap",for:o.need_id})});return[s,a]}function Ei(e,t){let{room:o}=e,n=Ee(o,t),r=n.filter(({status:p})=>p==="done").map(p=>Qo(e,t.id,p));if(t.places.every(({state:p})=>p==="done"))return r;let s=o.overview.you.jobs[t.id]??(t.time?"refuse":"any"),a=Fe(t).length>0,d=ye(o)&&!a&&!po(o,t)?Hr(t):[],m=o.model&&o.seats.some(({kind:p,owner:f})=>p==="helper"&&!f)&&n.find(p=>p.status!=="done"&&!Ct(o,p));return[a&&!po(o,t)?ho(e,t,"I'll do it","take"):l,s==="any"?l:ho(e,t,"Only if needed","any"),s==="refuse"&&!po(o,t)?l:ho(e,t,"I can't","refuse"),d.map(p=>Oi(e,t,p)),m?Go(e,t,"Have an AI helper write a draft",{need_id:m.id,want:"helper"}):l,r]}function Ai(e,t){let{room:o}=e,n=[...new Set(Ee(o,t).flatMap(s=>s.refusers))],r=e.panel!=="jobs"||t.id===o.overview.jobs[0]?.id;return i`${n.length>0?i`<small class="muted below">${Et(o,n)} can't</small>`:l}
    <div class="actions below" tabindex="-1" ?data-panel=${r}>
      ${fe(o)?l:Ei(e,t)}${Ir(e,t)}</div>`}function uo(e,t){return Ee(e.room,t).map(o=>i`
    ${o.recheck?i`<p class="asked job below">${jt(o)}</p>`:l}
    ${Br(e,o,t.places.length>1)}`)}function fo(e,t){let{room:o,panel:n,actions:r}=e;if(!re(o)||t.everybody&&!S(o))return uo(e,t);if(n===`edit ${t.id}`)return i`<div class="below">${co(e,t)}</div>`;let s=n==="jobs"||n===`job ${t.id}`,a=!s&&o.overview.state!=="answering"&&Fe(t).length>0&&!po(o,t),d=P(e,`job ${t.id}`,"Change",{style:"quiet",about:x(t.title)});return i`${a?ho(e,t,"I'll do it","take","small"):l}
    ${n==="jobs"?l:d}${uo(e,t)}
    ${s?Ai(e,t):l}${r.error(t.id)}`}function Zo(e,t){let[o]=De(e.room).flatMap(n=>Ae(e.room,n));return o?We(e,"plan",t,[o],!1):l}function Di(e,t,o){let{room:n}=e,r=o.asked_by??"",s=Xt(e,o),a=c=>Xt(e,c)===r&&Oo(c,t)===s,d=s&&ee(n).find(a);return i`<p class="inset">
    ${r===n.mine.seat?"You ask":i`${I(n,r)} asks`} to take over “${$(o.title)}”.
    ${d?i`${I(n,s)} would do “${$(d.title)}” instead.`:l}</p>`}var zr=(e,t)=>ee(e.room).filter(o=>o.asked_by&&o.asked_by===Oo(o,t)).filter(o=>o.asked_by!==Xt(e,o)).map(o=>Di(e,t,o));function _i(e,t){let o=n=>{let r=t.jobs.find(({need_id:a})=>a===n.need_id)?.seat;if(r===void 0)return n.state==="proposed"?{...n,state:"open",seat:""}:n;let s=r===n.seat?n.booked:void 0;return{...n,state:"proposed",seat:r,name:r&&de(e,r),booked:s}};return e.overview.jobs.map(n=>({...n,places:n.places.map(o)}))}function Ur(e){let{room:t}=e,o=De(t);if(!(o.length<2))return A(o,({id:n})=>n,(n,r)=>{let s=t.overview.state==="choosing"?[]:Ae(t,n);return i`<div class="stack plan" role="group" aria-label=${x(n.label)}>
      <h3>${u(n.label)}</h3>${zr(e,n)}
      ${st(_i(t,n),t.mine.seat,r===0?a=>fo(e,a):void 0)}
      ${n.accepted.length>0?i`<p class="muted">Agreed so far: ${Et(t,n.accepted)}.</p>`:l}
      ${s.length>0?We(e,"plan","I agree",s,!0):l}</div>`})}function Ni(e){if(!qe(e.room))return l;let{company:t,terms:o}=eo(e);return i`<div class="muted">${u(cr(e))} You agree to plan this ${t}. ${o}</div>`}function Yr(e){let{room:t}=e,{you:o,jobs:n,digest:r}=t.overview,[s,...a]=De(t);if(a.length>0&&!qe(t))return l;let d=s?zr(e,s):[];if(o.next!=="agree")return d;let c=n.filter(({places:p})=>p.some(({seat:f,state:v})=>f===o.seat&&v!=="done")),m=c.map(({title:p},f)=>i`${f>0?", ":""}<strong>${$(p)}</strong>`);return i`${d}${c.length>0?i`<p>The others will count on you for: ${m}</p>`:l}
    ${Ni(e)}
    ${je(e,"plan","I agree","/v1/room/agree",[{digest:r}],{style:"primary"})}
    ${d.length>0?Zo(e,"Keep it as it was"):l}`}function Ii(e,t){let{room:o}=e,{when:n,state:r}=o.overview;return t.id===n?.id&&r!=="choosing"?l:_(e,"times","Pick",async()=>{await j(e,"/v1/room/times",{choose:t.id}),o.upgraded&&Ko(o)&&await j(e,"/v1/room/begin",Vo(o))},{style:"small",about:R(t)})}function Kr(e){let t=i`<dd-room-time-picker .given=${Ot(e.room)}></dd-room-time-picker>
    <p class="muted">Everybody is asked about a new time. Their answers about the others stay.</p>`;return be(e,"Save the date",t,(o,n)=>j(e,"/v1/room/times",{times:Kt(n)}))}function Pi(e){let{room:t}=e,o=t.when.state==="choose"?"Too few answers to compare times":"No time suits everybody",n=S(t)?"You":u(Tt(t));return i`${O("warn",o,i`${n} can pick a time anyway, or suggest others.`)}
    ${S(t)?P(e,"times","Suggest other times"):l}`}function Vr(e){let{room:t,actions:o}=e,{overview:n}=t,r=n.state==="choosing";if(n.times.length<2&&!r)return l;let s=le(e),a=Do(n,S(t)&&!s?d=>Ii(e,d):void 0);return i`<details ?open=${!s&&(r||!n.when)}>
      <summary>Who can come when</summary>${a}</details>
    ${r&&!s?Pi(e):l}${o.error("times")}`}function Mi(e){let{room:t}=e,{you:o,jobs:n,place:r}=t.overview,s=t.mine.asks.filter(({kind:c})=>c==="charter"),a=[P(e,"times","Change the date"),t.upgraded?P(e,"place",r?"Change the place":"Set the place"):l,P(e,"new job","Add a job")],d=i`${s.length>0?We(e,"plan","Count me out",s,!1):l}
    <p class="muted">For another date or a new job, ask ${u(Tt(t))} in the chat.</p>`;return i`<div class="stack tight inset" tabindex="-1" data-panel>
    <h3>${o.next==="agree"?"What is wrong?":"What do you want to change?"}</h3>
    ${P(e,"answers","Change my answer")}
    ${n.length>0?P(e,"jobs","Change a job"):l}
    ${Zo(e,"Split the jobs another way")}${S(t)?a:d}</div>`}var Fi={changes:Mi,times:Kr,place:Pr,"new job":co};function Li(e){let{change:t}=e;return!t||!e.needs.some(({id:o,assignee:n,status:r})=>t.needs.includes(o)&&!n&&r!=="replaced")?l:i`<p class="muted">${t.seat==="host"?l:i`${I(e,t.seat)} made a change: `}${$(t.text)}</p>`}function Bi(e){let{room:t,actions:o,panel:n}=e;if(!re(t))return l;let r=De(t).length,s=r>1?"None of these":"Not this plan",a=t.mine.objects&&r===0&&t.plan_notes.length>0;return i`${Li(t)}${le(e)?l:[Yr(e),Mr(e)]}
    ${a?q(e,"plan","Look again at the plans I turned down","/v1/room/reconsider",{}):l}
    ${o.error("plan")}
    ${P(e,"changes",t.overview.you.next==="agree"?s:"Change something")}
    ${Fi[n]?.(e)}`}function Qr(e){let{room:t,panel:o}=e,{overview:n}=t,r=le(e),s=o==="jobs"||o.startsWith("edit "),a=Bn(n,{belowTime:Vr(e),jobs:so(e).length>0&&!s?l:Ur(e),afterJob:d=>(r&&!s?uo:fo)(e,d),footer:r&&!S(t)?l:Bi(e)});return i`<div class=${n.you.next&&!r?"turn":""}>${a}</div>`}var Gr=({room:e})=>e.sets.length===0?l:T("In common",e.sets.map(t=>i`<div class="stack tight"><h3>${u(t.label)}</h3>
  ${t.values.length>0?i`<ul class="shared">${t.values.map(o=>i`<li>${u(o)}</li>`)}</ul>`:i`<p>${t.count||"Nothing"} in common</p>`}</div>`));var Ji=["Answer","Agree","Do it"],Wi={answering:0,choosing:1,planning:1,deciding:1,agreed:2,ended:3},Xo=e=>e.overview.you.next!==""||St(e).length>0||Lo(e).length>0;function qi(e){let{state:t,you:o,people:n}=e.overview,{brief_closes:r=""}=e.mine,s=Date.parse(r),a=t==="answering"&&s>Date.now()&&s<Date.parse(e.closes),d=ee(e),c=d.filter(({recheck:f})=>f).length,m=!Xo(e),p=m&&t!=="answering"&&n.some(({awaited:f})=>f);return[a&&`Answers are due by ${Pe(r)}.`,c>0&&`${F(c,"job needs","jobs need")} checking for the new date.`,c===0&&d.length>0&&d.every(({status:f})=>f==="done")&&"Every job is done.",p&&S(e)&&"No reply? Under People, you can go on without somebody.",m&&o.counted_in&&t!=="agreed"&&!S(e)&&"Your answer is in. You are asked again only if the time or your job changes."].filter(f=>f!==!1)}function Zr(e){if(e.phase==="ended")return l;let{state:t,headline:o}=e.overview,n=fe(e)?0:Wi[t],r=(s,a)=>i`<li class=${a<=n?"reached":""} aria-current=${a===n?"step":l}>${s}</li>`;return i`<ol class="progress" aria-label="Progress">${Ji.map(r)}</ol>
    <p class="for-you" role="status">${B("info")}
      <span class="grow">${u(o)} ${qi(e).map(s=>i`<small>${s}</small>`)}</span></p>`}var en="/v1/room/notify",Xr="Keep this page open instead",tn=e=>`room/${encodeURIComponent(e)}/`;async function on(e){if(!Cn||!("PushManager"in window)||!("Notification"in window))return"unsupported";if(Notification.permission==="denied")return"denied";try{return To()&&await(await bt(tn(e)))?.pushManager.getSubscription()?"on":"off"}catch{return"unsupported"}}async function es(e,t){let o=To()?await bt(tn(e)):void 0;!o||await o.pushManager.getSubscription()||await xo(o,n=>t(en,n),Xr)}async function ts(e,t,o){t&&await Tn();let n=await(t?jn:bt)(tn(e));if(!n)return;let r=await n.pushManager.getSubscription();if(r&&(await r.unsubscribe(),await o(en,{url:r.endpoint}).catch(()=>{})),!t)return void await n.unregister();await xo(n,s=>o(en,s),Xr).catch(async s=>{throw await n.unregister(),s})}var ct=class extends k{constructor(){super(...arguments);this.post=(o,n)=>C(o,{token:this.context.seat.token,body:n});this.notifying=new z(this,async()=>{let{room:o}=this.context.seat;return await es(o,this.post).catch(()=>{}),on(o)});this.saved=()=>{M(Object.assign(this.context.seat,{linkSaved:!0})),this.dispatchEvent(new Event("saved"))};this.toggle=o=>{let{seat:n,actions:r}=this.context,s=o.target;r.run("notify",()=>ts(n.room,s.checked,this.post).finally(async()=>{s.checked=await on(n.room)==="on",this.notifying.reload()}))}}render(){let{seat:o,room:n}=this.context,r=ke(o,ne().origin),s=i`<p>It gets you back in from any phone or browser. Send it only to yourself: whoever has it can answer as you.</p>
      ${Se("Your own link",r)}${ze(r)}`;if(n.phase==="ended")return N("Your own link",s);let a=S(n),d=i`${s}${a?i`<dd-room-passphrase .token=${o.token}></dd-room-passphrase>`:l}`,c=i`<div class="actions"><button @click=${this.saved}>I have saved it</button></div>`,m=a?"Your own link and passphrase":"Your own link";return i`<div class="stack">
      ${o.linkSaved?N(m,d):T("Keep your own link",i`${d}${c}`)}${this.renderSwitch()}</div>`}renderSwitch(){let{actions:o}=this.context,{value:n="unsupported"}=this.notifying;return n==="unsupported"?l:i`<div class="card card-body"><label class="choice">
        <input type="checkbox" role="switch" .checked=${n==="on"} ?disabled=${n==="denied"||o.busy("notify")} @change=${this.toggle} />Notify me when it is my turn</label>
      ${n==="denied"?i`<small class="muted">Allow notifications for this site in your browser's settings first.</small>`:l}${o.error("notify")}</div>`}};h([g({attribute:!1})],ct.prototype,"context",2),ct=h([w("dd-room-return")],ct);var go=e=>ht(e)?`${ne().origin}/${new URL(e).hash}`:e,Ue=class extends k{constructor(){super(...arguments);this.personal="";this.door=new z(this,()=>this.fetchDoor("/v1/coalition/door"));this.invite=async()=>{let{invitations:o}=await C("/v1/invitations",{token:this.context.seat.token,body:{kind:"member",count:1}});this.personal=o[0]?.link??""};this.replace=async()=>{confirm("Replace the code? The old code and link stop working. Those who have joined stay.")&&(this.door.value=await this.fetchDoor("/v1/room/code",{}))}}async fetchDoor(o,n){let{seat:r}=this.context,s=await C(o,{token:r.token,body:n});return M(Object.assign(r,{code:s.code})),s}render(){let{context:o}=this,n=o.room.upgraded?"the event is over":"there is a plan";return this.door.render(({code:r,link:s})=>i`<div class="stack">
      ${Se("Link to the room",go(s))}${ze(go(s))}
      <div class="invite">${_n(go(s),"QR code of the room's link")}
        <div><p class="short-code">${r}</p><p class="muted">Anybody with this code or the link can join, until ${n}.</p></div></div>
      <details><summary>More ways to invite</summary><div class="stack tight">
        ${this.personal?Se("Link for one person",go(this.personal)):l}${o.actions.error("invite")}
        <div class="actions">${_(o,"invite","Make a link for one person",this.invite)}${_(o,"invite","Replace the code",this.replace)}</div></div></details>
    </div>`)}};h([g({attribute:!1})],Ue.prototype,"context",2),h([b()],Ue.prototype,"personal",2),Ue=h([w("dd-room-share")],Ue);var Hi={open:"",wanted:"signed up",proposed:"not confirmed",agreed:"",done:"done"};function zi(e,t){let o=e.needs.find(({id:s})=>s===t.need_id),n=o?.recheck?jt(o):Hi[t.state],r=t.booked?` for ${R(t.booked)}`:"";return`${Le(t)}${r}${n&&` (${n})`}`}function Ui(e,t){let o=[...Pt(t).map(s=>zi(e,s)),Mt(t).toLowerCase()].filter(Boolean),n=Ee(e,t).flatMap(s=>{let a=nt(e,s);if(!a?.text||a.draft)return[];let d=t.places.length>1&&t.places.find(({need_id:c})=>c===s.id)?.name;return(d?`${d}: ${a.text}`:a.text).split(`
`)}),r=t.time?` (${R(t.time)})`:"";return[`- ${t.title}${r}: ${o.join(", ")}`,...n.map(s=>`  ${s}`)]}function nn(e){return[...Ft(e.overview).map(([o,n])=>`${o}: ${n.join(", ")}`),"",...e.overview.jobs.flatMap(o=>Ui(e,o))].join(`
`).trimEnd()}var rn=({overview:e})=>e.when!==null&&e.state!=="choosing";function os(e){let{overview:t}=e;return[e.ended==="cancelled"?`Cancelled: ${t.title}`:t.title,`When: ${pe(t)}${me(t)&&!rn(e)?" (not confirmed)":""}`,...t.place?[`Where: ${t.place}`]:[],nn(e)].join(`
`)}var Yi=75,Ki=864e5,vo=e=>e.toWellFormed().replace(/[\\;,]/g,"\\$&").replace(/\r\n|[\r\n\u2028\u2029]/g,"\\n").replace(/[^\P{Cc}\t]/gu,"");function Vi(e){let t=new TextEncoder,[o,n]=["",0];for(let r of e){let s=t.encode(r).length;n+s>Yi&&([o,n]=[`${o}\r
 `,1]),o+=r,n+=s}return`${o}\r
`}var yo=e=>new Date(e).toISOString().replace(/[-:]|\.\d+/g,"");function Qi(e){let t=we(e);if(!e.all_day)return[`DTSTART:${yo(e.start)}`,...t?[`DTEND:${yo(t)}`]:[]];let o=(n,r=0)=>yo(Date.parse(n.slice(0,10))+r).slice(0,8);return[`DTSTART;VALUE=DATE:${o(e.start)}`,`DTEND;VALUE=DATE:${o(t??e.start,Ki)}`]}function sn(e){let{title:t,place:o,jobs:n,you:r}=e.overview,s=me(e.overview),a=s&&e.when.suggested?{...s,end:s.start}:s,d=n.flatMap(c=>{let m=c.places.find(({seat:f})=>f===r.seat);if(!c.time||!(m||c.everybody))return[];let p=!m||m.state==="agreed"||m.state==="done";return[{suffix:`-${c.id}`,title:`${c.title} (${t})`,time:c.time,place:"",settled:p}]});return[...a?[{suffix:"",title:t,time:a,place:o,settled:rn(e)}]:[],...d]}function ns(e,t,o,n=0){let r=t.ended==="cancelled",s=sn(t).flatMap(({suffix:d,title:c,time:m,place:p,settled:f})=>["BEGIN:VEVENT",`UID:${vo(e+d)}@deliberd`,`DTSTAMP:${yo(o)}`,`SEQUENCE:${t.when.revision+n+(r?1:0)}`,...Qi(m),`STATUS:${r?"CANCELLED":f?"CONFIRMED":"TENTATIVE"}`,`SUMMARY:${vo(c)}`,...p?[`LOCATION:${vo(p)}`]:[],`DESCRIPTION:${vo(nn(t))}`,"END:VEVENT"]);return s.length===0?void 0:["BEGIN:VCALENDAR","VERSION:2.0","PRODID:-//deliberd//Rooms//EN",...s,"END:VCALENDAR"].map(Vi).join("")}function rs(e){let{room:t,seat:o}=e,n=sn(t).length>0;if(!n&&t.overview.times.length>0&&t.phase!=="ended")return l;let r=os(t),s=t.title.match(/[\p{L}\p{M}\p{N}]+/gu)?.join("-")??"plan",a=()=>ns(o.room,t,Date.now(),lr(e))??"";return T("Take it with you",i`<div class="stack tight copyable">
    <textarea class="summary" readonly aria-label="Summary" rows="3" .value=${r}></textarea>
    <div class="actions"><button @click=${Uo}>Copy for a chat</button>
      ${n?i`<button @click=${()=>wt(`${s}.ics`,a(),"text/calendar;charset=utf-8")}>${B("download")}Add to calendar</button>`:l}</div></div>`)}var an=matchMedia("(max-width: 50rem)"),Ye=class extends k{constructor(){super(...arguments);this.panel="";this.feed=new lo(this,()=>this.seat.token);this.actions=new L(this);this.settle=new On(this);this.show=o=>this.panel=o;this.redraw=()=>this.requestUpdate()}connectedCallback(){super.connectedCallback(),this.unwatch=hn(this.redraw),an.addEventListener("change",this.redraw)}disconnectedCallback(){super.disconnectedCallback(),this.unwatch?.(),an.removeEventListener("change",this.redraw)}willUpdate(){this.settle.watch(dr(this.feed.state?.room))}updated(o){let n=this.feed.state?.room;if(!n?.overview)return;let r={goal:n.title,name:Xe(n)?.label};(this.seat.goal!==r.goal||this.seat.name!==r.name)&&M(Object.assign(this.seat,r)),En(this,Xo(n)?`Your turn: ${n.title}`:n.title),o.has("panel")&&this.updateComplete.then(()=>this.querySelector("[data-panel]")?.focus())}render(){let{seat:o,actions:n,panel:r,show:s,feed:{state:a,error:d}}=this,c=K($(o.goal??"Room"));return X(d)===401||a&&!a.room?i`${c}${O("warn","This link no longer opens the room","You have left or were removed, the organizer has made you a new link, or the room ended a while ago. Ask the organizer.")}${Ho(o)}`:a?.room&&!a.room.overview?i`${c}${O("warn","This server has an older version of the room",i`<a href=${ke(o,ne().origin)}>Open the room at that server</a>, or reload the page.`)}`:a?.room?this.renderRoom({room:a.room,state:a,seat:o,actions:n,panel:r,show:s,armed:this.settle.armed,door:an.matches?"compact":"wide"}):i`${c}${d?yt(d):l}${$n("Opening the room\u2026")}`}renderRoom(o){let{room:n}=o,s=S(n)&&(n.upgraded||At(o))?i`<dd-room-share .context=${o}></dd-room-share>`:void 0,a=n.begin.can&&(n.open_ended||n.begin.open_seats>0),d=i`<dd-room-return .context=${o} @saved=${this.redraw}></dd-room-return>`,c=S(n)&&!this.seat.linkSaved&&n.begin.can&&fe(n);return i`${K($(n.title),i`You are ${I(n,n.mine.seat)}`)}${Zr(n)}${this.renderConnection()}
      <div class="room-columns">
        <div class="stack">
          ${c?d:l}
          ${Or(o)}${_r(o)}${Qr(o)}${Nr(o)}
          ${le(o)?i`<dd-room-answer .context=${o}></dd-room-answer>`:l}
          ${mr(o)}${qr(o)}${s&&a?T("Invite the others",s):l}
          ${_e(n.title,n.goal,n.overview.state!=="answering"||Rt(n.slots))}
          ${Gr(o)}${Wr(o)}${le(o)?l:rs(o)}
        </div>
        <div class="stack">
          ${S(n)&&!c?d:l}
          <dd-room-people .context=${o}></dd-room-people><dd-room-talk .context=${o}></dd-room-talk>
          ${S(n)?l:d}
          ${Cr(o)}${s&&!a?N("Invite somebody else",s):l}${xr(o,[...this.feed.surfaces.values()])}${Er(o)}
        </div>
      </div>`}renderConnection(){let{online:o,origin:n}=ne();return!o||this.feed.error?O("warn","Reconnecting","The room may be out of date. Nothing that you have sent is lost."):n===Ve?l:i`<p class="muted moved">The page has moved to another server. If a reload fails, <a href=${ke(this.seat,n)}>open the room at ${new URL(n).host}</a>.</p>`}};h([g({attribute:!1})],Ye.prototype,"seat",2),h([b()],Ye.prototype,"panel",2),Ye=h([w("dd-room")],Ye);var ln=Oe`
.rooms {
  .job-fields { display: grid; grid-template-columns: minmax(0, 1fr) 8rem; gap: 0.5rem; align-items: end; }
  dd-room-start:has(dd-draft-series) + .stack { display: none; }

  dd-room-month { display: grid; gap: 0.5rem; max-width: 26rem; }
  .month-head { display: flex; align-items: center; justify-content: space-between; }
  .month-head > button { min-width: 2.75rem; }
  .month-days { display: grid; grid-template-columns: repeat(7, minmax(0, 1fr)); gap: 2px; text-align: center; }
  .month-days > button { min-width: 0; min-height: 2.75rem; padding: 0; }
  .month-days > :is(.outside, :disabled) { border-color: transparent; box-shadow: none; font-weight: 400; }
  .month-days > button[aria-pressed="true"] {
    border: 2px solid var(--accent); background: var(--accent-tint); color: var(--accent); font-weight: 700;
  }
  .picked { padding: 0; list-style: none; }
  .picked > li { display: flex; align-items: center; gap: 0.5rem; }
  .picked > li + li { border-top: 1px solid var(--line); }
}
`;var ss=Oe`
.rooms {
  max-width: 70rem; padding-bottom: 3rem;
  dd-room-join { justify-self: center; width: 100%; max-width: 32rem; }
  dd-room-talk:not(:has(*)) { display: none; }
  .room-columns { display: grid; grid-template-columns: minmax(0, 1fr) 23rem; gap: 1rem; align-items: start; }
  dd-room-start:has(dd-room-time-picker) + .stack { display: none; }
  .notice p + p { margin-top: 0.5rem; }
  .card { overflow-wrap: anywhere; }
  .goal { font-size: 1.05rem; }
  button, .button { max-width: 100%; padding-block: 0.3rem; white-space: normal; }
  .example { font-weight: 400; text-align: start; }
  .bullets { padding-inline-start: 1.2rem; }
  .fields-row { display: grid; grid-template-columns: repeat(auto-fit, minmax(9rem, 1fr)); gap: 1rem; align-items: end; }
  .link-field { display: grid; grid-template-columns: minmax(0, 1fr) auto; gap: 0.5rem; align-items: end; }
  .pair { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 0.75rem; }
  .thing + .thing { padding-top: 0.85rem; border-top: 1px solid var(--line); }
  .result img { max-height: 28rem; }
  .copied::after { content: "✓" / ""; color: var(--good); }
  .grow { flex: 1 1 0; min-width: 0; }
  :is(.job, .result .heading)::first-letter { text-transform: uppercase; }
  :is(.grow, .wish) small { display: block; color: var(--muted); font-size: 0.8125rem; }

  .rows, .shared, .progress, .talk > ul { padding: 0; list-style: none; }
  .rows > li { display: flex; flex-wrap: wrap; align-items: center; gap: 0.4rem 0.65rem; padding-block: 0.5rem; }
  .rows > li:first-child { padding-top: 0; }
  .rows > li:last-child { padding-bottom: 0; }
  .rows > li + li { border-top: 1px solid var(--line); }
  .rows .notice, dd-room-reader .notice { flex-basis: 100%; }
  .face { display: grid; flex: none; place-items: center; width: 1.9rem; height: 1.9rem; border-radius: 50%; background: var(--tint); color: var(--tone); font-size: 0.8rem; font-weight: 650; }
  .face::before { content: attr(data-initial); }
  .face.vacant { border: 1.5px dashed var(--line-strong); background: none; }
  .fold > summary { margin: 0; padding: 0.7rem 1rem; color: var(--text); font-weight: 600; }
  .fold[open] > summary { border-bottom: 1px solid var(--line); }

  .progress { display: flex; gap: 0.3rem; }
  .progress > li { flex: 1 1 0; padding-top: 0.3rem; border-top: 4px solid var(--line); color: var(--muted); font-size: 0.8125rem; white-space: nowrap; }
  .progress > .reached { border-color: var(--primary); }
  .progress > [aria-current] { color: var(--accent); font-weight: 650; }
  .for-you { display: flex; gap: 0.6rem; padding: 0.7rem 0.9rem; border-radius: var(--radius); background: var(--accent-tint); font-size: 0.95rem; font-weight: 550; }
  .for-you .grow small { color: inherit; font-weight: 400; }
  .for-you > .icon { margin-top: 0.15rem; color: var(--accent); }
  .turn > .card { border-color: var(--accent); box-shadow: 0 0 0 3px var(--accent-tint); }

  .invite { display: flex; flex-wrap: wrap; align-items: center; gap: 1rem; }
  .invite > div { flex: 1 1 10rem; }
  .invite .qr { width: 8rem; height: 8rem; }
  .short-code { font: 650 1.6rem/1.3 var(--mono); letter-spacing: 0.04em; }
  .question + .question { padding-top: 0.85rem; border-top: 1px solid var(--line); }
  .question > legend { float: left; margin: 0; }
  .question > legend, .question h3, .inset > h3 { color: var(--text); font-size: 0.95rem; font-weight: 600; }
  .wish { display: flex; flex-wrap: wrap; justify-content: space-between; gap: 0.2rem 0.75rem; }
  .wish > legend { float: left; margin: 0; }
  .wish > :is(small, .choices) { flex-basis: 100%; }
  .choices { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 13.5rem), 1fr)); gap: 0.4rem; }
  .choices > label { min-height: 2.5rem; padding: 0.25rem 0.75rem; border: 1px solid var(--line-strong); border-radius: 6px; cursor: pointer; }
  .choices > label:has(:checked) { border-color: var(--accent); background: var(--accent-tint); }
  .choices.inline { display: flex; flex-wrap: wrap; }
  .choices.inline > label { flex: 1 1 auto; gap: 0.35rem; min-height: 2.75rem; padding-inline: 0.5rem; }
  .amount > input { width: 8rem; }
  .actions:has(> dd-room-reader):not(:has(button)) { display: none; }
  dd-room-reader { display: contents; button { padding-inline: 0.5rem; } }

  .plan + .plan { padding-top: 0.85rem; border-top: 2px solid var(--line-strong); }
  .inset { padding: 0.65rem 0.75rem; border-radius: var(--radius); background: var(--sunken); }
  .rows .below { flex: 1 1 100%; min-width: 0; margin-inline-start: 2.55rem; }
  .job-list :is(.below, .notice) { flex: 1 1 100%; min-width: 0; }
  .phone { display: inline-block; padding-block: 0.2rem; }
  :is(.rows, .job-list) button.quiet { padding-inline: 0.4rem; color: var(--accent); }
  .asked { color: var(--warn); font-size: 0.8125rem; font-weight: 550; }
  .summary { background: var(--sunken); }
  .shared { display: flex; flex-wrap: wrap; gap: 0.4rem; }
  .shared > li { padding: 0.2rem 0.6rem; border-radius: 6px; background: var(--good-tint); color: var(--good); font-weight: 600; }
  .talk { max-height: 24rem; overflow-y: auto; }
  .talk > ul { display: grid; gap: 0.6rem; }
  .talk li { display: flex; gap: 0.5rem; }
  .talk .bubble { min-width: 0; padding: 0.4rem 0.7rem; border-radius: 2px 10px 10px; background: var(--sunken); }
  .head-hash { display: block; margin-top: 0.25rem; }

  @media (max-width: 50rem) {
    h1 { font-size: 1.2rem; }
    .room-columns { grid-template-columns: minmax(0, 1fr); }
    .invite .qr { width: 6.5rem; height: 6.5rem; }
  }
}
`;document.adoptedStyleSheets.push(...[Ao,ss].flatMap(({styleSheet:e})=>e??[]));ln.styleSheet&&document.adoptedStyleSheets.push(ln.styleSheet);Promise.allSettled([un(),An()]);var bg=()=>i`<dd-room-lobby></dd-room-lobby>`,wg=e=>i`<dd-room-join .code=${e}></dd-room-join>`,is=e=>C("/v1/rooms",{token:e}).then(()=>"none",X);async function Gi(e){let t=it(e.room,e.participant);return t?t.token!==e.token&&await is(t.token)===401&&await is(e.token)==="none"?M({...t,token:e.token}):t:M(e)}async function $g(e,t,o){let[n,r]=[o.get("token"),o.get("host")],s=n&&r?await Gi({room:e,participant:t,token:n,hostKey:r,linkSaved:!0}):it(e,t);return s&&n&&W(H(s),!0),s?i`<dd-room .seat=${s}></dd-room>`:o.has("twice")?i`${K("Get back in")}${ko("key","Your second place is free again",i`<p>Use the browser in which you first joined, or open “Your own link” if you saved it there.</p><p>If you have neither, ask the organizer to make you a new link, under People.</p>`)}`:i`${K("Room")}${Jt($e().filter(a=>a.room===e))}${ko("key","This address works only in the browser that joined",i`<p>${Bt}</p><p>New here? Ask for the room's link or code, and <a href="#/rooms">join with it</a>.</p>`)}`}export{wg as joinPage,bg as lobbyPage,$g as roomPage};
