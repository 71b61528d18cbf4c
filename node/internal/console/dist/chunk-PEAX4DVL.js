import{a as Gn}from"./chunk-ICAHFONQ.js";import{a as Ln}from"./chunk-HY56QKAW.js";import{d as Do,f as Nn,g as _n,h as xt,i as Pn}from"./chunk-5QG3CVRG.js";import{A as ye,B as Wn,C as D,D as Be,E as G,F as zn,G as Un,H as re,I as No,J as Rt,K as Ot,L as At,a as Bn,b as Jn,c as de,d as jt,e as x,f as qn,g as Ct,h as rt,i as se,j as M,k as St,l as Le,m as V,o as Re,u as B,v as b,w as q,x as be,y as Hn,z as it}from"./chunk-IODF2M3A.js";import{a as kt,b as Fn}from"./chunk-CHLR3SY2.js";import{b as Eo}from"./chunk-H5JEHY4L.js";import{a as Cn,b as Sn}from"./chunk-6LXMQFX4.js";import{a as J}from"./chunk-7LTOMD5K.js";import{D as Oo,d as I,fa as z,h as wn,i as le,j as $n,l as bt,m as kn,p as yt,t as xn,u as wt,w as Tn,x as Ro,y as jn}from"./chunk-55OROJ7J.js";import{a as Fe}from"./chunk-PUV56M67.js";import{a as Yn,b as Vn}from"./chunk-VNJXQLO4.js";import{a as E}from"./chunk-VSZTZLZN.js";import{a as Dn}from"./chunk-V32FL5F2.js";import{b as Tt}from"./chunk-NXQYB637.js";import{b as bn,c as yn,k as U}from"./chunk-6EMLPBHQ.js";import{a as $t,c as F,d as nt,g as Rn,h as st,k as In,l as Mn}from"./chunk-RJL5H7DZ.js";import{A as $,a as u,b as Me,c as i,e as vn,f as a,h as w,i as v,j as y,k as W,n as h,o as j,p as C,q as ee,r as S,u as L,v as On,w as Ao,x as An,y as O,z as En}from"./chunk-RXPSTJXB.js";var Ir=matchMedia("(prefers-reduced-motion: reduce)"),_o=class extends yn{render(t){return this.shown=t,vn}update({element:t},[o]){return this.shown!==void 0&&this.shown!==o&&!Ir.matches&&t.animate({boxShadow:["0 0 0 0 currentcolor","0 0 0 0.6rem transparent"]},900),this.render(o)}},Et=bn(_o);var Dt={yes:"Yes",if_need_be:"If need be",no:"No"},te=({when:e,times:t})=>e??(t.length===1?t[0]:void 0),Je=({times:e,jobs:t})=>[...e,...t.map(({time:o})=>o)].find(o=>o?.zone)?.zone,Po=({times:e,jobs:t})=>e.length===0&&t.some(({time:o})=>o),K=({title:e,time:t},o=D)=>t?`${e} (${o(t)})`:e;function we(e,t=D){let o=te(e);return o?t(o):Po(e)?"On the dates of the jobs":e.times.length===0?"No fixed time":"Time not chosen yet"}var Nt=({outdated:e})=>`Note from the invitation${e?", before the date changed":""}`,qe=e=>e.places.filter(({state:t})=>t==="open"),_t=e=>e.places.filter(({state:t})=>t!=="open"),He=(e,t)=>e.places.some(({seat:o,state:n})=>o===t&&n!=="done"),We=e=>e.name||"Somebody else";function Pt(e){if(e.everybody)return"Everybody";let t=qe(e).length;return t===0?"":e.places.length===1?"Nobody yet":`${t} of ${e.places.length} places free`}var ze=({people:e,you:t})=>e.find(({seat:o})=>o===t.seat),Ue=({limit:e=0,free:t=0})=>t>0?`${t} of ${e} places free`:`Full at ${e}`;function It(e){let t=te(e),o={yes:"Coming",if_need_be:"If need be",waiting:"Waiting list",no:"Cannot come",unknown:t?"Answered privately":"People",silent:"No answer yet"},n=({waiting:r,coming:l,times:m,answered:d})=>r?"waiting":l||t&&m[t.id]||(d?"unknown":"silent"),s=e.people.toSorted((r,l)=>(r.waiting??0)-(l.waiting??0));return Object.entries(o).flatMap(([r,l])=>{let m=s.filter(p=>n(p)===r),d=m.map(({name:p,brings:f})=>f?`${p} +${f}`:p),c=m.reduce((p,{brings:f=0})=>p+1+f,0);return c>0?[[l,d,c]]:[]})}var $e=(e,t)=>e.seats.find(o=>o.seat===t),ke=e=>$e(e,e.mine.seat),ie=(e,t)=>$e(e,t)?.label||(t==="host"?"The room":"A guest"),Mt=e=>e.seats.find(({owner:t})=>t)?.label??"the organizer",at=e=>e.seats.filter(({state:t,removed:o})=>!["open","left"].includes(t)&&!o),Io=e=>at(e).filter(({kind:t,state:o})=>["person","agent"].includes(t)&&o!=="late"),H=({overview:e})=>ze(e),Ft=(e,t)=>t.everybody===!0&&H(e)?.coming!=="no",Oe=e=>e.phase!=="ended"&&Io(e).some(({you:t})=>t),me=e=>Oe(e)||e.phase!=="ended"&&e.upgraded&&!!H(e),T=e=>e.phase!=="ended"&&ke(e)?.owner===!0,ae=e=>e.needs.filter(({status:t})=>t!=="replaced"),Lt=(e,t)=>e.needs.find(({id:o})=>o===t)?.title??"Another job";function Bt(e,t){let o=e.overview.jobs.find(({places:n})=>n.some(({need_id:s})=>s===t));return o?K(o):Lt(e,t)}var Jt=(e,t)=>$e(e,t.assignee)?.kind==="helper",lt=(e,t)=>t.places.flatMap(({need_id:o})=>e.needs.find(({id:n})=>n===o)??[]),Ye=(e,t)=>e.mine.asks.filter(({kind:o,subject:n})=>o==="plan"&&t.parts.includes(n)),Mo=e=>e.phase==="gather"&&e.begin.can?e.begin.open_seats:e.seats.filter(({state:t})=>t==="open").length,Ae=e=>e.plans.filter(t=>e.phase==="decide"||Ye(e,t).length>0),Fo=(e,t)=>t?.jobs.find(({need_id:o})=>o===e.id)?.seat||e.assignee,dt=(e,t)=>e.results.findLast(o=>o.need_id===t.id&&!o.replaced_by),qt=e=>`${e.status==="done"?"done":"note written"} for the earlier date, not checked yet`,Ht=e=>e.phase==="ended"||!["set","none"].includes(e.when.state)?[]:ae(e).filter(({recheck:t,assignee:o,status:n})=>t&&o===e.mine.seat&&["committed","done"].includes(n)),Wt=e=>e.slots.map(t=>e.when.suggested?{...t,end:void 0}:t);var xe=(e,t,o)=>i`<div class="turn">${S(e,t,o)}</div>`,N=(e,t)=>i`<details class="card fold"><summary>${e}</summary><div class="card-body">${t}</div></details>`,P=(e,t)=>h(ie(e,t)),Kn=(e,t)=>h(nt(t.map(o=>ie(e,o))));function Qn(e){let t=e.vocabulary?.need??"job";return h(st(typeof t!="string"?t.other:/\s.*\s|s$/.test(t)?t:`${t}s`))}var Zn=({room:e})=>e.phase!=="ended"&&e.plans.length===0,Xn=e=>Rn(e*6e4),Ve=e=>Date.parse(e)?In(Date.parse(e)):a,Mr={done:"good",seated:"good",confirmed:"good",held:"accent",tested:"warn",failed:"bad",error:"bad"},oe=(e,t=Mr[e]??"neutral")=>i`<span class="badge ${t}" ${Et(e)}>${h(st(e))}</span>`;function zt(e,t){let o=e.seats.findIndex(s=>s.seat===t),n=t?/[\p{L}\p{N}]/u.exec(ie(e,t))?.[0].toUpperCase()??"?":"";return i`<span class="face ${t?["accent","good","warn","bad"][o%4]??"neutral":"neutral vacant"}" aria-hidden="true" data-initial=${n}></span>`}var k=({seat:e},t,o={})=>qn(t,e.token,o),_=({actions:e},t,o,n,{style:s="",about:r,disabled:l}={})=>i`<button type="button" class=${s} aria-description=${r||a} ?disabled=${l||e.busy(t)} @click=${()=>{e.run(t,n)}}>${o}</button>`,Y=(e,t,o,n,s,r)=>_(e,t,o,()=>k(e,n,s).then(()=>e.show("")),r),A=(e,t,o,{style:n="",about:s}={})=>i`<button type="button" class=${n} aria-description=${s||a} aria-expanded=${t?e.panel===t:a}
    @click=${()=>e.show(e.panel===t?"":t)}>${o}</button>`;function Q(e,t,o,n){let{actions:s,panel:r}=e,l=`panel ${r}`,m=s.submit(l,async(d,c)=>{await n(d,c),e.show("")});return i`<form class="stack tight" aria-label=${t} tabindex="-1" data-panel @submit=${m}>
    ${o}${s.error(l)}
    <div class="actions"><button class="primary" ?disabled=${s.busy(l)}>${t}</button>
      ${A(e,"","Cancel")}</div></form>`}var Lo=Me`
.event, .attendance { display: grid; gap: 0.25rem; overflow-wrap: anywhere; }
.event > p { display: flex; align-items: center; gap: 0.5rem; }
.event > .when { font-size: 1.05rem; font-weight: 600; }
.event > .when small { display: block; font-weight: 400; }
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
  display: flex; flex-wrap: wrap; gap: 0 0.4rem;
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
  thead:not(.crowded) th + th { padding-inline: 0.25rem; }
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
`;var Fr={yes:["good","\u2713"],if_need_be:["warn","(\u2713)"],no:["bad","\u2715"]},Lr=({you:e},t,o)=>(t.seat===e.seat?e:t).times[o.id];function Br(e,t){let o=e.people.map(r=>Lr(e,r,t)),n=o.filter(r=>r==="yes").length,s=o.filter(r=>r==="if_need_be").length;return{time:t,answers:o,yes:n,maybe:s,rank:(n+s)*(o.length+1)+n}}function Jr(e){let[t,o]=e?Fr[e]:["neutral","?"];return i`<td><span class="vote ${t}" data-sign=${o} aria-hidden="true"></span>
    <span class="sr-only">${e?Dt[e]:"Not known"}</span></td>`}function Bo(e,t){let{people:o,times:n}=e;if(n.length===0)return a;let s=n.map(d=>Br(e,d)),r=Math.max(...s.map(({rank:d})=>d)),l=s.some(({rank:d})=>d<r),m=({time:d,answers:c,yes:p,maybe:f,rank:g})=>i`<tr>
    <th scope="row"><div><span>${D(d)}
      <small>${p} yes${f>0?`, ${f} if need be`:""}
        ${l&&g===r?i`<span class="badge good">Best</span>`:a}</small></span>
      ${t?.(d)}</div></th>
    ${c.map(Jr)}</tr>`;return i`<div class="poll" role="group" aria-label="Who can come when" tabindex="0"><table>
      <thead class=${o.length>3?"crowded":""}><tr><th scope="col">Time</th>
        ${o.map(({name:d})=>i`<th scope="col"><span title=${j(d)}>${h(d)}</span></th>`)}
      </tr></thead>
      <tbody>${E(s,({time:d})=>d.id,m)}</tbody></table></div>
    <small class="muted" aria-hidden="true">✓ yes · (✓) if need be · ✕ no · ? not known</small>`}var qr={open:a,wanted:i`<small>signed up</small>`,proposed:i`<small>proposed</small>`,agreed:i`<span class="good toned" title="Confirmed">${W("check")}<span class="sr-only">Confirmed</span></span>`,done:L("Done","good")};function Hr(e,t,o){let n=o?.state===e.state&&!e.booked,s=i`${h(We(e))}${e.seat&&e.seat===t?" (you)":""}`;return i`<span class="taken"><span><span class="holder">${s}</span>${n?",":""}</span>
    ${n?a:qr[e.state]}
    ${e.booked?i`<small>for ${D(e.booked)}</small>`:a}</span>`}function Jo(e,t){let o=_t(e),n=t===void 0?[]:o.map((r,l)=>Hr(r,t,o[l+1])),s=Pt(e)||n.length===0&&"Taken";return i`${e.time?i`<div class="muted">${D(e.time)}</div>`:a}
    <div class="holders">${n}${s?i`<span class="muted">${n.length>0?"\xB7 ":""}${s}</span>`:a}</div>`}function mt(e,t,o){return e.length===0?a:i`<ul class="job-list" aria-label="Who does what">${E(e,({id:s})=>s,s=>i`<li aria-label=${j(s.title)}>
    <div><div class="job"><strong>${C(s.title)}</strong></div>${Jo(s,t)}</div>
    ${o?.(s)}</li>`)}</ul>`}function qo(e){let t=te(e),o=t&&Wn(t);return i`<div class="event">
    <p class="when">${W("clock")}
      <span>${we(e,ye)}${o?i` <small>${o}</small>`:a}</span></p>
    ${e.place?i`<p class="where">${W("pin")}${C(e.place)}</p>`:a}</div>`}var Ho=e=>e&&i`<div class="inset" role="note">
  <small class="muted">${Nt(e)}</small><p class="prose">${C(e.text)}</p></div>`,Wr=e=>i`<div class="attendance">
  ${It(e).map(([t,o,n])=>i`<p>
    <span class="muted">${t}${n>Math.min(3,o.length)?` (${n})`:""}:</span>
    ${o.map((s,r)=>[r>0?", ":"",h(s)])}</p>`)}
  ${e.limit?i`<p class="muted">${Ue(e)}</p>`:a}</div>`;function es(e,t={}){let{jobs:o,notes:n,state:s,you:r}=e,l=i`${qo(e)}${t.belowTime}${Ho(e.guest_note)}
    ${t.jobs??mt(o,r.seat,t.afterJob)}
    ${n.map(m=>i`<p class="plan-note">${C(m)}</p>`)}
    ${Wr(e)}${t.footer}`;return S("The plan",l,s==="deciding"?L("Not agreed yet","warn"):void 0)}var ts="/v1/room/passphrase",ct=class extends ${constructor(){super(...arguments);this.token="";this.actions=new B(this);this.stored=new J(this,()=>x(ts,{token:this.token}));this.save=this.actions.submit("store",async(o,n)=>{await this.store(b(o,"passphrase")),n.reset()})}async store(o){await x(ts,{token:this.token,body:{passphrase:o}}),this.stored.reload()}render(){let o=this.stored.value?.set,n=this.actions.busy("store");return i`<form class="stack tight" @submit=${this.save}>
      ${o?O("good","Your passphrase is set","In any browser, open the link that you send to guests, and choose \u201CI am the organizer\u201D."):a}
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
        @click=${()=>{this.actions.run("store",()=>this.store(""))}}>Remove the passphrase</button></div>`:a}
    </form>`}};u([v({attribute:!1})],ct.prototype,"token",2),ct=u([w("dd-room-passphrase")],ct);var pt=class extends ${constructor(){super(...arguments);this.code="";this.actions=new B(this);this.restore=this.actions.submit("restore",async o=>{let n={code:this.code,passphrase:b(o,"passphrase")},s=Le(await x("/v1/door/owner",{body:n})),r=rt(s.room,s.participant);z(V(M({...s,...r,token:s.token,code:this.code,linkSaved:!0})),!0)})}render(){return N("I am the organizer",i`<form class="stack" @submit=${this.restore}>
      <label>Passphrase<input name="passphrase" type="password" required autocomplete="off" />
        <small>The one that you chose for this room.</small></label>
      ${this.actions.error("restore")}
      <div class="actions"><button ?disabled=${this.actions.busy("restore")}>Open my room</button></div>
    </form>`)}};u([v()],pt.prototype,"code",2),pt=u([w("dd-room-organizer")],pt);var zr=16,os=(e="")=>e.replace(/[\s-]/g,"").toUpperCase(),Ut="Joined before? Open your own link, or use the browser in which you joined. If you have neither, the organizer can make you a new link.",Yt=e=>e.map(t=>S(C(t.goal??"Your room"),i`<a class="button primary" href="#${V(t)}"><span>Continue${t.name?i` as ${h(t.name)}`:a}</span></a>`));function ns(e){let{slots:t,when:o,place:n,job_list:s=[]}=e,r=o||t.length<2?[]:t.map(l=>i`<li>${D(l)}</li>`);return i`${qo({when:o,place:n,times:t,jobs:s})}
    ${r.length>0?i`<ul class="bullets" aria-label="Times to choose from">${r}</ul>`:a}
    ${mt(s)}${Ho(e.guest_note)}`}function ss({coming:e,filled:t,seats:o,open_ended:n,limit:s,free:r}){if(s)return i`<span class="muted">${r?Ue({limit:s,free:r}):"Waiting list only"}</span>`;let l=n||t>=o?`${t} joined`:`${t} of ${o} joined`;return i`<span class="muted">${e>0?`${e} coming`:l}</span>`}var ut=class extends ${constructor(){super(...arguments);this.code="";this.actions=new B(this);this.door=new J(this,async()=>this.code.length>zr?null:x(`/v1/door/${encodeURIComponent(this.code)}`));this.key=Bn();this.ownView=new J(this,async()=>{let o=se().find(n=>this.joinedHere(n))?.token;return o?x("/v1/room/overview",{token:o}):null})}joinedHere(o){return os(o.code)===os(this.code)}async join(o,n){let s=b(n,"name"),r=o?{code:this.code,role:b(n,"role")||o.roles[0]?.id,display_name:s}:{invitation:this.code,display_name:s},l=await x(o?"/v1/door/join":"/v1/invitations/accept",{body:r,key:this.key});z(V(M({...Le(l),goal:o?.title,name:s,typedName:s,code:this.code})),!0)}render(){let{value:o,error:n}=this.door,s=se().filter(p=>p.room===o?.coalition_id||this.joinedHere(p)),r=de(n)===404||de(this.actions.failure("join"))===404||o?.open===!1,l=this.door.render(p=>this.renderForm(p)),m=o?i`<dd-room-organizer .code=${this.code}></dd-room-organizer>`:a,d=i`${m}<p><a href="#/rooms">Use another code, or start a room</a></p>`,c=o?S("The event",ns(o),ss(o)):a;if(s.length>0){let p=r||o===void 0?a:N("Join as somebody else",l),f=this.ownView.value,g=f?.state==="ended"?O("warn",f.headline,"You can still read the room."):a;return i`${ee("Welcome back")}${g}${Yt(s)}${c}${p}${d}`}if(r){let p=o?"The event is over, or the room takes no more people.":"The event was cancelled or is over, or the code is wrong or was replaced. Ask the organizer before you go.";return i`${ee(o?C(o.title):"Join a room")}${c}
        ${O("warn","Nobody new can join with this link",i`<p>${p}</p><p>${Ut}</p>`)}
        ${Yt(se())}${d}`}return i`${ee(o?C(o.title):"Join a room","You need no account.")}
      ${S("You are invited",i`${o?ns(o):a}${l}`,o?ss(o):void 0)}
      <p class="muted">${Ut}</p>${d}`}renderForm(o){let n=this.actions.busy("join");return i`<form class="stack" @submit=${this.actions.submit("join",s=>this.join(o,s))}>
      <label>Your name<input name="name" required maxlength="40" autocomplete="given-name" /></label>
      ${o&&o.roles.length>1?i`<label>Your role<select name="role">${o.roles.map(s=>i`<option value=${s.id}>${j(s.label)}</option>`)}</select></label>`:a}
      ${this.actions.error("join")}
      <button class="primary" ?disabled=${n}>${n?"Joining\u2026":"Join the room"}</button>
      <p class="muted">Next you say whether you can come. Whoever runs this server holds your key, and could sign for you
        or read your private answers. Those are erased when the room ends. Your name and messages are kept longer.</p>
    </form>`}};u([v()],ut.prototype,"code",2),ut=u([w("dd-room-join")],ut);function Z(e){let t=e?Un(e):{day:"",hour:"",allDay:!1,lastDay:"",lastHour:""},o={...t,lastDay:t.day,ends:!0};return No(t.day,t.lastDay)===1&&Rt(o)?o:{...t,ends:t.lastDay!==""}}var Vt=([e,...t])=>e&&t.every(({day:o})=>o===e.day)?e.day:"";function Ee(e,t){let o=Math.max(0,No(e.day,e.lastDay)||0);return{...e,day:t,lastDay:e.ends?re(t,o):""}}function Gt(e,t,o=a){let n=m=>m.target,s=(m,d,c)=>{let p=d==="date"&&(c==="lastDay"||!e.ends)?G():a,f=R=>t(c==="day"?Ee(e,R):{...e,[c]:R}),g=c==="lastDay"&&Rt(e)?re(e.day,1):e[c];return d==="time"&&e.allDay?a:i`<label>${m}
      <input type=${d} required min=${p} .value=${U(g)}
        @input=${R=>f(n(R).value)} /></label>`},r=()=>t({...e,ends:!e.ends,lastDay:e.ends?"":e.day,lastHour:""}),l=i`<div class="pair">${s("Last day","date","lastDay")}${s("Ends at","time","lastHour")}</div>`;return i`
    <div class="pair">${s("Day","date","day")}${s("Time","time","hour")}</div>
    ${e.ends?l:a}
    ${Rt(e)?i`<small class="muted">It ends on the next day.</small>`:a}
    <div class="row">
      <label class="choice grow"><input type="checkbox" .checked=${e.allDay}
        @change=${m=>t({...e,allDay:n(m).checked})} />All day</label>
      <button type="button" class="small" @click=${r}>${e.ends?"No end":"Add an end"}</button>
      ${o}
    </div>`}function rs(e){let[t,...o]=e.replaceAll("_"," ").split("/");return o.length===0||t==="Etc"?e:`${o.at(-1)} (${t})`}var Ur=e=>[...new Set([e,be(),"UTC",...Intl.supportedValuesOf("timeZone")])].map(t=>({zone:t,label:rs(t)})).sort((t,o)=>t.label.localeCompare(o.label)).map(({zone:t,label:o})=>i`<option value=${t} ?selected=${t===e}>${o}</option>`),Ge=e=>i`<label>In the time zone of
  <select name="zone">${kt([e],()=>Ur(Hn(e)??be()))}</select>
  <small>Choose where it takes place. Guests elsewhere also see their own time.</small></label>`,Kt=()=>i`<small class="muted">In your time zone, ${rs(be())}.</small>`,Qt=e=>e.closest("form")?.querySelector("[name=zone]")?.value;var Yr=500,Vr=48,Zt=0,Gr=[1,Zt,...Array.from({length:Vr-1},(e,t)=>t+2)],Kr=e=>e===Zt?"Everybody":e===1?"1 person":`${e} people`,Xt=i`<small class="muted">A time in a job's name does not go into calendars.
  For a slot or a shift, give the job its own time.</small>`,X=class extends ${constructor(){super(...arguments);this.buttons=a;this.zoneField=a;this.eventDay=()=>"";this.timed=!1;this.name="";this.places=1;this.toggleTime=()=>{let o=this.time?Z(this.time):{...Z(),day:this.eventDay()};this.row=this.row?void 0:o,this.time=void 0}}get value(){let o=q(Yr,"A job's name",this.name.trim());if(!o)throw new Error("A job has no name. Say what needs doing.");let n=this.places===Zt?{everybody:!0}:{places:this.places},s=Qt(this),r=this.row??(s&&this.time&&Z(this.time));return{title:o,...n,time:r?Ot(r,s):this.time}}willUpdate(o){if(!o.has("job"))return;let n=this.job?.time;this.name=this.job?.title??"",this.places=this.job?.everybody?Zt:this.job?.places||1,this.time=n&&{start:n.start,end:n.end,all_day:n.all_day,zone:n.zone},this.row=void 0,this.timed&&this.toggleTime()}render(){let o=s=>s.target.value,n=s=>i`<option value=${s} .selected=${s===this.places}>${Kr(s)}</option>`;return i`<div class="stack tight">
      <div class="job-fields">
        <label>What needs doing
          <input required autocomplete="off" .value=${this.name}
            @input=${s=>this.name=o(s)} /></label>
        <label>Who
          <select @change=${s=>this.places=Number(o(s))}>${Gr.map(n)}</select>
        </label>
      </div>
      ${this.row?[Gt(this.row,s=>this.row=s),this.zoneField]:a}
      ${this.time?i`<strong>${At(Z(this.time))}</strong>`:a}
      <div class="row">
        <button type="button" class="small" @click=${this.toggleTime}>
          ${this.row?"No time of its own":this.time?"Change its time":"Give it its own time"}
        </button>
        ${this.buttons}
      </div>
    </div>`}};u([v({attribute:!1,hasChanged:(o,n)=>JSON.stringify(o)!==JSON.stringify(n)})],X.prototype,"job",2),u([v({attribute:!1})],X.prototype,"buttons",2),u([v({attribute:!1})],X.prototype,"zoneField",2),u([v({attribute:!1})],X.prototype,"eventDay",2),u([v({attribute:!1})],X.prototype,"timed",2),u([y()],X.prototype,"name",2),u([y()],X.prototype,"places",2),u([y()],X.prototype,"time",2),u([y()],X.prototype,"row",2),X=u([w("dd-job-editor")],X);var eo=e=>e.split(`
`).map(t=>t.replace(/^\s*[-*•](\s|$)/,"").trim()).filter(Boolean);function is(e){let[,t,o]=/^([2-9]|1[0-2])(?: ?[x×] | (?=\p{L}{3,}$))(.+)$/u.exec(e)??[];return o?{title:o,places:Number(t)}:{title:e}}var Te=class extends ${constructor(){super(...arguments);this.given=[];this.jobs=[];this.typed="";this.eventDay=()=>this.closest("form")?.querySelector("dd-room-time-picker")?.day??"";this.expand=()=>{this.jobs=[...this.jobs,...eo(this.typed).map(is)],this.typed=""};this.addTimed=()=>{this.jobs=[...this.jobs,{title:""}]}}get value(){return[...[...this.querySelectorAll("dd-job-editor")].map(n=>n.value),...eo(this.typed).map(is)]}willUpdate(){this.hasUpdated||(this.jobs=this.given)}render(){let o=s=>i`<button type="button" class="small"
      @click=${()=>this.jobs=this.jobs.filter(r=>r!==s)}>Remove</button>`,n=this.jobs.filter(s=>s!==this.inRota);return i`<div class="stack tight">
      ${E(n,s=>s,(s,r)=>i`<div class="inset" role="group" aria-label="Job ${r+1}">
        <dd-job-editor .job=${s} .timed=${s.title===""} .eventDay=${this.eventDay}
          .buttons=${o(s)}></dd-job-editor></div>`)}
      <div class="actions"><button type="button" @click=${this.addTimed}>Add a job with its own time</button></div>
      ${Xt}
      <label>Jobs to add, one on each line
        <textarea rows="2" .value=${U(this.typed)}
          @input=${s=>this.typed=s.target.value}></textarea>
        <small>“3x salad” is a job for three people. You can also add jobs later.</small></label>
      ${this.typed.trim()?i`<div class="actions">
        <button type="button" @click=${this.expand}>Set who and when for these</button></div>`:a}
    </div>`}};u([v({attribute:!1})],Te.prototype,"given",2),u([v({attribute:!1})],Te.prototype,"inRota",2),u([y()],Te.prototype,"jobs",2),u([y()],Te.prototype,"typed",2),Te=u([w("dd-draft-jobs")],Te);var Qr=365,to=e=>`${e.slice(0,8)}01`,oo=(e,t)=>new Date(e).toLocaleDateString(void 0,{...t,timeZone:"UTC"});function Zr(){return new Intl.Locale(new Intl.DateTimeFormat().resolvedOptions().locale).getWeekInfo?.().firstDay??1}var De=class extends ${constructor(){super(...arguments);this.chosen=[];this.month=""}willUpdate(){this.month||=to(this.chosen.toSorted()[0]??G())}render(){let{month:o}=this,n=re(G(),Qr),s=to(re(o,31)),r=(new Date(o).getUTCDay()-Zr()+7)%7,l=Array.from({length:42},(d,c)=>re(o,c-r)),m=d=>{let c=this.chosen.includes(d);return i`<button type="button" class=${to(d)===o?"":"outside"}
        aria-label=${oo(d,{dateStyle:"full"})} aria-pressed=${c}
        ?disabled=${!c&&(d<G()||d>n)}
        @click=${()=>this.toggle(d)}>${oo(d,{day:"numeric"})}</button>`};return i`
      <div class="month-head">
        <button type="button" aria-label="Earlier month" ?disabled=${o<=G()}
          @click=${()=>this.month=to(re(o,-1))}>‹</button>
        <strong aria-live="polite">${oo(o,{month:"long",year:"numeric"})}</strong>
        <button type="button" aria-label="Later month" ?disabled=${s>n}
          @click=${()=>this.month=s}>›</button>
      </div>
      <div class="month-days">
        ${l.slice(0,7).map(d=>i`<small aria-hidden="true">${oo(d,{weekday:"short"})}</small>`)}
        ${l.map(m)}
      </div>`}};u([v({attribute:!1})],De.prototype,"chosen",2),u([v({attribute:!1})],De.prototype,"toggle",2),u([y()],De.prototype,"month",2),De=u([w("dd-room-month")],De);function Wo(e){let t=new Map;for(let o of e){let n=Ee(o,G()),s=[n.allDay,n.hour,n.lastDay,n.lastHour].join(),r=new Set([...t.get(s)?.days??[],o.day]);t.set(s,{row:n,days:[...r].filter(Boolean)})}return[...t.values()]}var ls=e=>e.flatMap(t=>t.days.map(o=>({repeat:t,row:Ee(t.row,o)}))).sort((t,o)=>(t.row.day+t.row.hour).localeCompare(o.row.day+o.row.hour)),ds=e=>ls(e).map(({row:t})=>t);function as(e){try{return At(e)}catch{return D({start:e.day,all_day:!0})}}function Xr(e,t,o){let n=r=>r.target,s=r=>t({...e,lastHour:r,ends:r!==""||e.lastDay>e.day});return i`
    ${e.allDay?a:i`<div class="pair">
      <label>Time<input type="time" required .value=${U(e.hour)}
        @input=${r=>t({...e,hour:n(r).value})} /></label>
      <label>Ends at (optional)<input type="time" ?required=${e.lastDay>e.day} .value=${U(e.lastHour)}
        @input=${r=>s(n(r).value)} /></label>
    </div>`}
    <div class="row">
      <label class="choice grow"><input type="checkbox" .checked=${e.allDay}
        @change=${r=>t({...e,allDay:n(r).checked})} />All day</label>
      ${o}
    </div>`}function ms(e,t,o){let n=[...new Set(e.flatMap(d=>d.days))],s=(d,c)=>({...d,days:d.days.filter(p=>p!==c)}),r=(d,...c)=>t(e.toSpliced(e.indexOf(d),1,...c)),l=d=>t(e.map(c=>n.includes(d)?s(c,d):{...c,days:[...c.days,d]})),m=()=>t([...e,{row:Ee(Z(),G()),days:n}]);return i`
    <dd-room-month .chosen=${n} .toggle=${l}></dd-room-month>
    ${e.map((d,c)=>i`<div class="stack tight inset" role="group" aria-label="Hours ${c+1}">
      ${Xr(d.row,p=>r(d,{...d,row:o(d.row,p)}),i`
        <button type="button" class="small" ?hidden=${e.length===1}
          @click=${()=>r(d)}>Remove</button>`)}
    </div>`)}
    <div class="actions"><button type="button" @click=${m}>${W("plus")}Add another time on these days</button></div>
    <ul class="picked" aria-label="Picked times">${ls(e).map(({repeat:d,row:c})=>i`<li>
      <span class="grow">${as(c)}</span>
      <button type="button" class="small quiet" aria-label="Remove ${as(c)}"
        @click=${()=>r(d,s(d,c.day))}>${W("cross")}</button>
    </li>`)}</ul>`}var no=12,ei=3,cs=e=>`These are ${e} times, and a room takes up to ${no}. Remove some.`,ne=class extends ${constructor(){super(...arguments);this.askHour=!1;this.minutes=0;this.rota=!1;this.otherwise=a;this.rows=[];this.none=!1;this.complete=(o,n)=>{if(!this.minutes||!n.hour||n.hour===o.hour)return n;let s=new Date(Date.parse(`1970-01-01T${n.hour}Z`)+this.minutes*6e4);return{...n,ends:!0,lastDay:n.day,lastHour:s.toISOString().slice(11,16)}};this.add=()=>this.rows=[...this.rows,Ee(this.rows.at(-1)??Z(),"")]}get times(){if(this.none)return[];let o=this.picked;if(o.length===0)throw new Error("Tap at least one day in the calendar.");if(o.length>no)throw new Error(cs(o.length));return o.map(n=>Ot(n,Qt(this)))}get day(){return this.none?"":Vt(this.picked)}get picked(){return this.repeats?ds(this.repeats):this.rows}willUpdate(){if(this.hasUpdated)return;let o=(this.given??[]).map(Z);this.showRows(o.map(n=>({...n,allDay:n.allDay&&(!this.askHour||n.ends)}))),(this.rota||o.length>ei)&&(this.repeats=Wo(this.rows)),this.none=this.given?.length===0}showRows(o){this.rows=o.length>0?o:[Z()],this.repeats=void 0}render(){let o=n=>this.none=n.target.checked;return i`<div class="stack tight">
      ${this.none?a:i`${this.repeats?this.renderCalendar(this.repeats):this.renderRows()}
        ${this.picked.length>1&&!this.rota?i`<small>This is a poll: one of these times is chosen.</small>`:a}`}
      ${this.rota?a:i`<label class="choice">
        <input type="checkbox" .checked=${this.none} @change=${o} />No fixed time</label>`}
      ${this.none?this.otherwise:a}</div>`}renderCalendar(o){let n=this.picked;return i`${ms(o,s=>this.repeats=s,this.complete)}
      ${n.length>no?i`<small class="asked" role="status">${cs(n.length)}</small>`:a}
      <div class="actions"><button type="button" @click=${()=>this.showRows(n)}>Edit them one by one</button></div>`}renderRows(){let{rows:o}=this;return i`
      ${o.map((n,s)=>i`<div class="stack tight inset" role="group" aria-label="Option ${s+1}">
        ${Gt(n,r=>this.rows=o.with(s,this.complete(n,r)),i`
          <button type="button" class="small" ?hidden=${o.length===1}
            @click=${()=>this.rows=o.toSpliced(s,1)}>Remove</button>`)}
      </div>`)}
      <div class="actions">
        <button type="button" ?hidden=${o.length>=no} @click=${this.add}>
          ${W("plus")}${this.rota?"Add a date":"Add a time to choose from"}
        </button>
        <button type="button" @click=${()=>this.repeats=Wo(o)}>Pick days in a calendar</button>
      </div>`}};u([v({attribute:!1})],ne.prototype,"given",2),u([v({type:Boolean})],ne.prototype,"askHour",2),u([v({type:Number})],ne.prototype,"minutes",2),u([v({type:Boolean})],ne.prototype,"rota",2),u([v({attribute:!1})],ne.prototype,"otherwise",2),u([y()],ne.prototype,"rows",2),u([y()],ne.prototype,"repeats",2),u([y()],ne.prototype,"none",2),ne=u([w("dd-room-time-picker")],ne);var so=e=>e.querySelector("dd-room-time-picker")?.times??[];var ce=class extends ${constructor(){super(...arguments);this.offersRota=!1;this.otherwise=a}choose(o){this.choice=o;let n=this.closest("form")?.querySelector("dd-draft-jobs");n&&(n.inRota=n.given.find(({title:s})=>o==="rota"&&s===this.series.job))}render(){let o=(n,s)=>i`<label class="choice">
      <input type="radio" name="series" required @change=${()=>this.choose(n)} />${s}</label>`;return i`<div class="stack tight">
      ${O("warn",i`“${h(this.series.span)}” is a series`,h(this.series.notice))}
      <div class="choices">
        ${o("first",this.once?.all_day&&this.once.end?"Plan these days as one event":"Plan only the first date")}
        ${this.offersRota?o("rota","Make a rota: one job for each date"):a}
      </div>
      ${this.choice?this.renderDates(this.choice):a}
    </div>`}renderDates(o){let n=this.series.dates.length>0?this.series.dates:void 0;if(o==="first"){let s=this.once?[this.once]:n?.slice(0,1);return i`<dd-room-time-picker askHour .given=${s} .otherwise=${this.otherwise}></dd-room-time-picker>`}return i`
      <label>The job on each date
        <input name="turn" required autocomplete="off" placeholder="Host" value=${this.series.job} />
        <small>People sign up for the dates that suit them. Check the dates, and tap to add or remove one.</small></label>
      <label>How many do it each time
        <input name="turnPlaces" type="number" required min="1" max="48" value=${this.series.places??1} /></label>
      <dd-room-time-picker rota askHour .given=${n}></dd-room-time-picker>`}};u([v({attribute:!1})],ce.prototype,"series",2),u([v({attribute:!1})],ce.prototype,"once",2),u([v({type:Boolean})],ce.prototype,"offersRota",2),u([v({attribute:!1})],ce.prototype,"otherwise",2),u([y()],ce.prototype,"choice",2),ce=u([w("dd-draft-series")],ce);var ht=2e3,zo=60,Uo=200,ps=12,us=()=>({draft:{goal:"",title:"",pack:null,roles:[{id:"member",label:"Member",count:2}],needs:[],deadline:re(G(),7),deciders:"all"},missing:["people"],unused:[],suggested:null,jobs:[],place:"",open_ended:!0,series:null});function ti(e){let t=[...new Set(eo(b(e,"needs")))];if(t.length===0)throw new Error("List at least one job.");if(t.length>ps)throw new Error(`There are ${t.length} jobs, and a room starts with up to ${ps}. Combine some.`);return t}function hs(e,t,o){let n=so(o),s=Number(b(t,"turnPlaces")),r=t.has("turn")?n.map(d=>({title:b(t,"turn"),places:s,time:d})):[],l=o.querySelector("dd-draft-jobs")?.value,m=e.roles.map((d,c)=>b(t,`role${c}`));if(t.has("limit")&&m.includes(""))throw new Error("Say how many people can come, or untick the limit.");return{...e,goal:q(ht,"The note",b(t,"goal"))||b(t,"title"),title:q(zo,"The title",b(t,"title")),place:q(Uo,"The place",b(t,"place"))||void 0,times:r.length>0?[]:n,roles:e.roles.map((d,c)=>({...d,count:Number(m[c]||d.count)})),open_ended:m.includes("")||void 0,limit:t.has("limit")?m.reduce((d,c)=>d+Number(c),0):void 0,needs:t.has("needs")?ti(t):e.needs,jobs:l&&[...r,...l],deadline:t.has("deadline")?zn(b(t,"deadline")):""}}var ro=({missing:e},t,o)=>e.includes(t)?i`<small class="asked">${o}</small>`:a;function oi(e,{packJobs:t,upgraded:o}){let{draft:n,missing:s,series:r,minutes:l=0}=e,m=i`<label>Keep the room open until
    <input name="deadline" type="date" required min=${G()} value=${n.deadline.slice(0,10)} /></label>`;if(r)return i`<dd-draft-series .series=${r} .once=${n.times?.[0]} .offersRota=${o&&!t}
      .otherwise=${m}></dd-draft-series>`;let d=s.includes("time");return i`
    ${ro(e,"time","The day is not clear from your text. When is it?")}
    ${d?a:ro(e,"hour","At what time? Or tick \u201CAll day\u201D.")}
    <dd-room-time-picker .given=${d?void 0:n.times} .askHour=${s.includes("hour")}
      .minutes=${l} .otherwise=${m}></dd-room-time-picker>`}function ni({draft:e,missing:t,open_ended:o},{upgraded:n}){let s=e.roles.length>1,r=t.includes("people")||n&&o,l=Math.max(0,e.roles.findLastIndex(m=>m.count>0));return i`<div class="fields-row">${e.roles.map((m,d)=>{let c=n&&d===l;return i`<label>
      <span>People${s?i`: ${h(m.label)}`:", including you"}${c?" (optional)":""}</span>
      <input name="role${d}" type="number" ?required=${!c} min=${d===0?1:0} max="64"
        value=${r&&d===l?"":m.count} />
      ${c?i`<small>The room waits for this many. Leave it empty if you do not know.</small>`:a}
    </label>`})}</div>`}function si(e,{packJobs:t,upgraded:o}){let{draft:n,missing:s,jobs:r}=e;return t?i`<div><strong>Jobs</strong>
      <ul class="bullets">${n.needs.map(l=>i`<li>${h(l)}</li>`)}</ul></div>`:o?i`<fieldset class="stack tight"><legend>Who does what (optional)</legend>
      <dd-draft-jobs .given=${r}></dd-draft-jobs></fieldset>`:i`<label>Jobs, one on each line${ro(e,"jobs","No jobs were found in your text. What needs doing?")}
    <textarea name="needs" required rows=${Math.max(3,n.needs.length+1)}
      .value=${s.includes("jobs")?"":n.needs.join(`
`)}></textarea></label>`}function fs(e,t){let{draft:o,missing:n,place:s}=e;return i`
    <label>Title${ro(e,"title","What do you call it, in a few words?")}
      <input name="title" required pattern=".*\\S.*" autocomplete="off"
        value=${n.includes("title")?"":o.title} /></label>
    <fieldset class="stack tight"><legend>When</legend>
      ${t.choices?Ge():Kt()}${oi(e,t)}</fieldset>
    ${t.upgraded?i`<label>Place (optional)<input name="place" autocomplete="off" value=${s} />
      <small>Everybody who has the room's link can read it.</small></label>`:a}
    <div class="stack tight">${Fe(o.pack?.name,ni(e,t))}
      ${t.choices?i`<label class="choice">
        <input name="limit" type="checkbox" />No more than this can come</label>`:a}</div>
    ${si(e,t)}
    <label>Note for the guests (optional)<textarea name="goal" rows="2" .value=${o.goal}></textarea></label>`}var ri="Picnic on Saturday at 1pm for the four of us. We need sandwiches, drinks and a blanket.",ii=e=>e.length===0?O("accent","The form is filled in","Check it: a sentence can be misread."):O("warn","The form is filled in, without these words",i`
    <ul class="bullets" aria-label="Not used">${e.map(t=>i`<li>${h(t)}</li>`)}</ul>
    Enter what matters below, and check the rest.`),je=class extends ${constructor(){super(...arguments);this.examples=[];this.typed="";this.actions=new B(this)}render(){let o=[...this.typed.trim()].length-ht,n=this.actions.busy("fill"),s=r=>i`<button type="button" class="small example"
      @click=${()=>this.typed=r}>${h(r)}</button>`;return i`<details class="inset"><summary>Shortcut: say it in a sentence</summary>
      <form class="stack tight" @submit=${this.actions.submit("fill",()=>this.fillIn(this.typed.trim()))}>
        <label>What do you want to do together?
          <textarea required rows="3" placeholder=${ri} .value=${U(this.typed)}
            @input=${r=>this.typed=r.target.value}></textarea>
          <small>It replaces what is in the form.</small></label>
        ${o>0?O("warn",`This is ${F(o,"character")} too long`,"Shorten it."):a}
        ${this.typed?a:this.examples.map(s)}
        ${this.actions.error("fill")}
        <div class="actions"><button ?disabled=${o>0||n}>Fill in the form</button></div>
        ${this.unused&&!n?ii(this.unused):a}
      </form></details>`}};u([v({attribute:!1})],je.prototype,"fillIn",2),u([v({attribute:!1})],je.prototype,"unused",2),u([v({attribute:!1})],je.prototype,"examples",2),u([y()],je.prototype,"typed",2),je=u([w("dd-room-sentence")],je);var ai=()=>Ct("/v1/genesis/draft",{body:{goal:""}}).then(()=>"open",e=>{let t=de(e);return t===404?"off":t===401||t===403?"admin":"open"}),gs=(e,{name:t,version:o})=>t===e.pack?.name&&o===e.pack.version,li=i`<label>Admin token
  <input name="token" type="password" form="new-room" required autocomplete="off" />
  <small>Only the operator may start rooms from here. The token is in <code>admin.token</code>,
    in the node's data directory.</small></label>`,Ke=class extends ${constructor(){super(...arguments);this.proposal=us();this.readings=0;this.actions=new B(this);this.access=new J(this,ai);this.offer=new J(this,()=>x("/v1/packs"));this.fillIn=async o=>{this.proposal=await this.read(o,this.proposal.draft.pack),this.readings++}}get token(){return this.querySelector("[name=token]")?.value.trim()??""}read(o,n){let s=n?{name:n.name,version:n.version}:void 0,r={goal:o,pack:s,time_zone:be(),language:navigator.language};return Ct("/v1/genesis/draft",{token:this.token,body:r})}async usePack(o){let{draft:{pack:n,roles:s,needs:r},jobs:l,unused:m}=await this.read(this.proposal.draft.goal||"Plan",o);this.proposal={...this.proposal,jobs:l,unused:m,draft:{...this.proposal.draft,pack:n,roles:s,needs:r}}}async start(o,n){let s={draft:o,owner_name:n},r=await Ct("/v1/genesis/start",{token:this.token,body:s});z(V(M({...Le({...r,...r.owner}),goal:o.title,name:n})),!0)}render(){return S("Start a room",this.access.render(o=>o!=="off"?this.offer.render(n=>this.renderForm(o,n)):O("neutral","Starting rooms is off at this node",i`Its operator can set <code>coalition_start</code> to <code>local</code> or <code>admin</code>
          in the node's configuration. You can still join a room.`)))}renderForm(o,{packs:n,upgraded:s=!1,choices:r=!1}){let{proposal:l,actions:m,readings:d}=this,{draft:c}=l,p=n.some(g=>gs(c,g)&&g.needs.length>0),f=m.submit("start",(g,R)=>this.start(hs(c,g,R),b(g,"name")));return i`
      ${o==="admin"?li:a}
      <dd-room-sentence .fillIn=${this.fillIn} .unused=${d>0?l.unused:void 0}
        .examples=${n.flatMap(g=>g.examples.slice(0,1)).slice(0,3)}></dd-room-sentence>
      <form id="new-room" class="stack" @submit=${f}>
        ${this.renderPacks(l)}${m.error("draft")}
        ${Fe(d,fs(l,{packJobs:p,upgraded:s,choices:r}))}
        <label>Your name<input name="name" required maxlength="40" autocomplete="given-name" /></label>
        ${m.error("start")}
        <div class="actions"><button class="primary" ?disabled=${m.busy("start")||m.busy("draft")}>
          ${m.busy("start")?"Starting\u2026":"Start the room"}</button></div>
      </form>`}renderPacks({draft:o,suggested:n}){let s=this.offer.value?.packs??[],r=d=>{this.actions.run("draft",()=>this.usePack(d))},l=d=>r(s[d.target.selectedIndex-1]),m=d=>i`<option .selected=${gs(o,d)}>${j(`${d.name} ${d.version}`)}</option>`;return i`
      ${n&&!o.pack?O("accent",i`The template ${h(n.name)} may fit`,i`<div class="row">${h(n.why)}
          <button type="button" class="small" @click=${()=>r(n)}>Use this template</button>
        </div>`):a}
      ${s.length>0?i`<label>Template<select ?disabled=${this.actions.busy("draft")} @change=${l}>
          <option .selected=${!o.pack}>No template</option>${s.map(m)}
        </select><small>A template brings its own roles, jobs, questions and rules.</small></label>`:a}`}};u([y()],Ke.prototype,"proposal",2),u([y()],Ke.prototype,"readings",2),Ke=u([w("dd-room-start")],Ke);function di(e){e.preventDefault();let t=b(new FormData(e.target),"code");z(`/join/${t.includes("#")?t.replace(/^[^#]*#(\/join\/)?/,""):encodeURIComponent(t)}`)}var mi=e=>S("Open to everybody",i`<p><strong>${h(e.goal)}</strong></p>
  <p class="muted">${e.filled} of ${e.seats} joined · ${Mn(Date.parse(e.ends_at))}</p>
  ${e.open?i`<a class="button" href="#/join/${encodeURIComponent(e.code)}">Join this room</a>`:i`<p>It takes nobody else. A new room opens when it ends.</p>`}`),ci=e=>e.length===0?a:S("Your rooms",i`<ul class="rows">
  ${e.map(t=>i`<li><a class="grow" href="#${V(t)}">${C(t.goal??"A room")}</a>
    <span class="muted">${h(t.name??"")}</span></li>`)}</ul>`),io=class extends ${constructor(){super(...arguments);this.standing=new J(this,async()=>(await x("/v1/standing")).room);this.timer=0}connectedCallback(){super.connectedCallback(),this.timer=setInterval(this.standing.reload,15e3)}disconnectedCallback(){super.disconnectedCallback(),clearInterval(this.timer)}render(){let o="Share a link, and agree on who does what and when. Nobody needs an account.",n=i`<button class="small"
      @click=${()=>this.querySelector("[name=code]")?.focus()}>I have a code</button>`;return i`${ee("Plan something together",o,n)}
      <div class="room-columns">
        <div class="stack">${ci(se())}<dd-room-start></dd-room-start></div>
        <div class="stack">
          ${this.standing.value?mi(this.standing.value):a}
          ${S("Join a room",i`<form class="stack" @submit=${di}>
            <label>Code or link<input name="code" required pattern=".*\\S.*" autocomplete="off" autocapitalize="characters" spellcheck="false" placeholder="K7QM-2XWP" /></label>
            <div class="actions"><button>Find the room</button></div></form>`)}
        </div>
      </div>`}};io=u([w("dd-room-lobby")],io);var vs=(e,{times:t,jobs:o,brings:n=e.brings})=>({times:{...e.times,...t},jobs:{...e.jobs,...o},brings:n}),ao=class{constructor(t,o){this.overview=t;this.taps=o}get times(){let{when:t,times:o,you:n}=this.overview,s=Object.keys({...n.times,...this.taps.times}).some(l=>l!==t?.id),r=t&&n.times[t.id]&&n.next==="answer";return t&&!s&&!r?[t]:o}availability({id:t}){return this.taps.times[t]??this.overview.you.times[t]}get away(){let{when:t,times:o}=this.overview;return o.length>0&&(t?[t]:o).every(n=>this.availability(n)==="no")}get brings(){return this.away?0:this.taps.brings??ze(this.overview)?.brings??0}holds(t){return He(t,this.overview.you.seat)}givesBack(t){let{you:o}=this.overview,n=t.places.some(({seat:r,state:l})=>r===o.seat&&l==="done"),s=o.jobs[t.id]==="take"&&!n;return(this.holds(t)||s)&&!t.apart&&this.cancels}get cancels(){let{when:t,state:o,you:n}=this.overview,s=l=>!t||l.id===t.id||o==="answering"&&this.availability(l),r=this.overview.times.filter(s);return r.every(l=>this.availability(l)==="no")&&r.some(({id:l})=>n.times[l]!=="no")}isAsked(t){return qe(t).length>0||this.holds(t)||t.id in this.taps.jobs}want(t){let o=this.taps.jobs[t.id];if(o)return o;if(this.givesBack(t))return"refuse";let n=this.overview.you.jobs[t.id];return n==="take"||this.holds(t)&&n!=="refuse"?"take":void 0}statement(t){let{you:o,choices:n}=this.overview,s=o.jobs[t.id],r=this.want(t);return r==="take"?this.isAsked(t)?r:void 0:(s!==void 0||this.holds(t)||!n&&!t.everybody)&&s!=="refuse"?"refuse":void 0}answer(t){let{you:o}=this.overview,n=this.times.filter(({id:r})=>!o.times[r]);if(n.length>0&&!n.some(r=>this.availability(r)))throw new Error("Say whether you can come: choose Yes, If need be or No.");let s=t.flatMap(r=>{let l=this.statement(r);return l?[[r.id,l]]:[]});return{times:Object.fromEntries(this.times.map(r=>[r.id,this.availability(r)??"no"])),jobs:Object.fromEntries(s),...this.overview.choices&&{only_chosen:!0,brings:this.brings}}}};var pi=20,ui=(e,t)=>Object.fromEntries(e.map(({id:o})=>[o,t]));function hi(e,t,o,n){let s=r=>i`<label class="choice">
    <input type="radio" name=${e} .checked=${U(r===o)} @click=${()=>n(r)} />${t[r]}
  </label>`;return i`<div class="choices inline">${Object.keys(t).map(s)}</div>`}var Yo=(e,t,o,n)=>i`<div>
  <label class="choice"><input type="checkbox" .checked=${o}
    @change=${s=>n(s.target.checked)} />${e}</label>
  <small class="muted">${t}</small></div>`;function bs(e,t,o){let{times:n,overview:{you:s,when:r}}=e;if(n.length===0)return a;let l=(f,g)=>t({times:ui(f,g)}),m=({detail:f})=>{let g=[f.answer].flat();for(let R of n)l([R],g.includes(R.id)?"yes":"no")},d=n.some(({id:f})=>s.times[f]),c=f=>i`<fieldset class="wish time">
    <legend>${D(f)}
      ${d&&!s.times[f.id]?L("New","accent"):a}
      ${n.length>1&&f.id===r?.id?L("Chosen","good"):a}</legend>
    ${hi(`time ${f.id}`,Dt,e.availability(f),g=>l([f],g))}</fieldset>`,p=n.length===1?i`<h3>Can you come?</h3>`:i`<h3>When can you come?</h3>
    <div class="actions">
      <button type="button" class="small" @click=${()=>l(n,"yes")}>Yes to all</button>
      <button type="button" class="small" @click=${()=>l(n,"no")}>No to all</button>
      <small class="muted">Blank counts as no.</small>
      ${o&&i`<dd-room-reader .token=${o.seat.token} .photo=${o.room.photo} .question=${"times"}
        @reading=${m}></dd-room-reader>`}
    </div>`;return i`<div class="stack tight question">${p}${E(n,({id:f})=>f,c)}</div>`}function fi({overview:e,brings:t}){let{limit:o,free:n=0,times:s}=e;if(!o)return"";if(s.length>0&&!te(e))return`Up to ${o} can come, in the order of their answers.`;let r=ze(e),l=r&&(r.answered||r.owner)&&r.coming!=="no";return`${Ue(e)}.${!l&&t>=n?" You will be on the waiting list.":""}`}function ys(e,t){if(!e.overview.choices||e.away)return a;let o=(s,r)=>i`<option .selected=${r===e.brings}>${r===0?"Just me":`Me and ${r} more`}</option>`;return i`<div class="question">
    <label class="companions">How many are you?
      <select @change=${s=>t({brings:s.target.selectedIndex})}>${Array.from({length:pi+1},o)}</select></label>
    <small class="asked" aria-live="polite">${fi(e)}</small></div>`}function gi(e,t,o){let n=r=>o({jobs:{[t.id]:r.target.checked?"take":"refuse"}}),s=i`<div class="choices inline"><label class="choice">
    <input type="checkbox" .checked=${U(e.want(t)==="take")} @change=${n} />I'll do it</label></div>`;return i`<fieldset class="sign-up">
    <legend class="job">${C(t.title)}</legend>
    <div>${Jo(t,e.overview.you.seat)}
      ${t.detail&&t.detail!==t.title?i`<small class="muted">${C(t.detail)}</small>`:a}</div>
    ${e.isAsked(t)?s:a}</fieldset>`}function ws(e,t,o,n){if(o.length===0)return a;let s=E(o,({id:r})=>r,r=>gi(t,r,n));if(t.away){let r=o.some(l=>t.holds(l)||l.id in t.taps.jobs);return i`<details ?open=${r}><summary>${r?"Keep a job anyway?":"Help with a job anyway"}</summary>
      <div class="stack tight">${s}</div></details>`}return i`<div class="stack tight question">
    <div><h3>${e}</h3><small class="muted">You get only what you tick. Everybody sees it.</small></div>
    ${s}</div>`}var lo=({state:e},t)=>Object.values(e.events??{}).filter(({type:o})=>o===`coalition.${t}`).sort((o,n)=>o.seq-n.seq);function Vo(e){let t=lo(e,"charter"),o=lo(e,"decide").findLast(({on_behalf_of:n,payload:s})=>n===e.room.mine.seat&&s.consent&&s.subject?.kind==="charter");return{now:t.at(-1)?.payload??{},before:t.slice(0,-1).findLast(({seq:n})=>!o||n<o.seq)?.payload}}var mo=(e,t)=>lo(e,"commit").findLast(({payload:o})=>o.task_id===t.id)?.on_behalf_of,$s=(e,t)=>lo(e,"observe").some(({on_behalf_of:o,payload:{content:n=""}})=>o===t.by&&n.includes(`"for":"${t.id}"`)&&n.includes('"status":"discarded"')),ks=({state:e})=>Object.values(e.events??{}).reduce((t,{seq:o})=>Math.max(t,o),0);var xs=e=>JSON.stringify(e?.overview&&[e.mine.asks.map(({interrupt_id:t,message:o,options:n})=>[t,o,n]),e.plans.map(({id:t,jobs:o})=>[t,o]),e.when.slot,e.overview.you.next==="agree"&&e.overview.digest,e.overview.jobs.map(({id:t,title:o})=>[t,o]),e.devices.filter(({owner:t,state:o})=>t===e.mine.seat&&o==="tested").map(({device:t})=>t)])??"";function Ne(e,t,o,n,s,r){let l=async()=>{for(let m of s)await k(e,n,m);e.show(""),scrollTo(0,0)};return i`${Fe(JSON.stringify(s),_(e,t,o,l,{...r,disabled:!e.armed}))}`}var Qe=(e,t,o,n,s,r)=>Ne(e,t,o,"/v1/agent/answers",n.map(({interrupt_id:l})=>({interrupt_id:l,consent:s,choice:r})),{style:s?"primary":"",about:j(n[0]?.message??"")}),Ze=e=>e.overview.you.signs.find(({kind:t})=>t==="charter");function co(e){let{room:t}=e,{deciders:o=Io(t).map(({seat:p})=>p),rules:n=[],deadline:s=t.closes}=Vo(e).now,r=o.filter(p=>p!==t.mine.seat),l=r.filter(p=>($e(t,p)?.state??"open")!=="open").map(p=>ie(t,p)),m=r.length-l.length,d=m>0?[`${F(m,"person","people")} still to join`]:[],c=[...l,...t.open_ended&&t.phase==="gather"?["whoever joins"]:d];return{company:h(c.length>0?`with ${nt(c)}`:"on your own"),terms:i`The room stays open until ${Be(s)}.
      ${n.length>0?i`Its rules:<ul class="bullets">${n.map(p=>i`<li>${h(p)}</li>`)}</ul>`:a}`}}function Ts(e){let{room:t}=e,{now:o,before:n}=Vo(e);if(!n)return"";let s=(p=[],f=[])=>p.filter(g=>!f.includes(g)),r=(p,f)=>{let g=t.seats.filter(({seat:R,you:ge,state:ve})=>p.includes(R)&&!ge&&ve!=="open").map(({label:R})=>R);return g.length>0&&`${nt(g)} ${g.length>1?"are":"is"} ${f}.`},{overview:l}=t,m=te(l)?`The date is now ${we(l)}.`:"There are later dates to choose from.",[d,c]=[s(n.deciders,o.deciders),s(o.deciders,n.deciders)];return[r(d,"no longer in"),r(c,"now in"),c.includes(t.mine.seat)&&"You are now in.",d.filter(p=>!$e(t,p)).length>c.length&&!t.open_ended&&"Fewer people have joined than expected.",o.deadline!==n.deadline&&m].filter(Boolean).join(" ")||"The group has changed since you last said yes."}function vi(e,t){let{interrupt_id:o,options:n=[]}=t,s=(r,l,m)=>Qe(e,o,r,[t],l,m);return xe("Your decision is needed",i`<p>${h(t.message)}</p>${e.actions.error(o)}
    ${n.length>0?i`<div class="stack tight">${n.map(r=>s(h(r.label),!0,r.id))}</div>`:a}
    <div class="actions">${n.length>0?a:s("Accept",!0)}${s("Decline",!1)}</div>`)}function Go(e){let t=e.plans.flatMap(o=>Ye(e,o));return e.mine.asks.filter(o=>!["charter","commitment"].includes(o.kind)&&!t.includes(o))}var js=e=>E(Go(e.room),t=>t.interrupt_id,t=>vi(e,t));var po=16e3,uo=20,bi=1600;function yi(e){let t=new DataView(new ArrayBuffer(44+2*e.length));for(let[o,n]of[[0,"RIFF"],[8,"WAVEfmt "],[36,"data"]])[...n].forEach((s,r)=>t.setUint8(o+r,s.charCodeAt(0)));for(let[o,n]of[[4,t.byteLength-8],[16,16],[24,po],[28,2*po],[40,2*e.length]])t.setUint32(o,n,!0);for(let[o,n]of[[20,1],[22,1],[32,2],[34,16]])t.setUint16(o,n,!0);return e.forEach((o,n)=>t.setInt16(44+2*n,Math.max(-1,Math.min(1,o))*32767,!0)),new Blob([t],{type:"audio/wav"})}async function Ko(e){let t=await new OfflineAudioContext(1,1,po).decodeAudioData(await e.arrayBuffer()).catch(()=>{throw new I("bad_audio","the browser cannot read this recording","record it again, or type the words")});return yi(t.getChannelData(0).subarray(0,uo*po))}async function Cs(e){let t=await Promise.resolve().then(()=>navigator.mediaDevices.getUserMedia({audio:!0})).catch(()=>{throw new I("no_microphone","the browser gives this page no microphone","allow it in the browser, which needs HTTPS, or type the words")});try{let o=new MediaRecorder(t),n=new Promise(s=>o.addEventListener("dataavailable",({data:r})=>s(r)));return o.start(),e.aborted||await new Promise(s=>AbortSignal.any([e,AbortSignal.timeout(uo*1e3)]).addEventListener("abort",s)),o.stop(),await Ko(await n)}finally{for(let o of t.getTracks())o.stop()}}async function ho(e){let t=await createImageBitmap(e).catch(()=>{throw new I("bad_image","the browser cannot read this file as a picture","choose a PNG, JPEG or WebP file")}),o=Math.min(1,bi/Math.max(t.width,t.height)),n=new OffscreenCanvas(Math.ceil(t.width*o),Math.ceil(t.height*o));return n.getContext("2d")?.drawImage(t,0,0,n.width,n.height),n.convertToBlob({type:"image/jpeg",quality:.85})}var pe=class extends ${constructor(){super(...arguments);this.token="";this.photo=!1;this.voice=!1;this.question="";this.actions=new B(this);this.speak=()=>{this.recording?this.recording.abort():this.actions.run("read",async()=>{let o=await Cs((this.recording=new AbortController).signal).finally(()=>this.recording=void 0);this.isConnected&&this.report({via:"voice",words:(await x("/v1/room/voice",{token:this.token,body:o})).text})})};this.look=o=>{let n=o.target,s=n.files?.[0];n.value="";let r=this.question?`question_id=${encodeURIComponent(this.question)}`:"purpose=say";s&&this.actions.run("read",async()=>this.report({...await x(`/v1/room/photo?${r}`,{token:this.token,body:await ho(s)}),via:"photo"}))}}disconnectedCallback(){super.disconnectedCallback(),this.recording?.abort()}report(o){this.dispatchEvent(new CustomEvent("reading",{detail:o}))}render(){let o=this.voice&&"mediaDevices"in navigator&&"MediaRecorder"in window;if(!o&&!this.photo)return a;let n=this.actions.busy("read")&&!this.recording;return i`
      ${o?i`<button type="button" class=${this.recording?"danger":"quiet"} ?disabled=${n} @click=${this.speak}>${W("microphone")}${this.recording?"Stop":"Speak"}</button>`:a}
      <button type="button" class="quiet" ?hidden=${!this.photo} ?disabled=${this.actions.busy("read")} @click=${()=>this.querySelector("input")?.click()}>${W("camera")}Photo</button>
      <input type="file" accept="image/*" hidden @change=${this.look} />
      <span class="muted" role="status">${this.recording?`Listening for up to ${uo} s\u2026`:n?"Reading\u2026":""}</span>
      ${this.actions.error("read")}`}};u([v({attribute:!1})],pe.prototype,"token",2),u([v({type:Boolean})],pe.prototype,"photo",2),u([v({type:Boolean})],pe.prototype,"voice",2),u([v()],pe.prototype,"question",2),u([y()],pe.prototype,"recording",2),pe=u([w("dd-room-reader")],pe);var Rs=e=>e.kind==="slots"||e.multiple,wi=e=>Wt(e).map(t=>({id:t.id,label:D(t)}));function Ss({status:e,answer:t}){return e!=="answered"||t===void 0||t===null?[]:[t].flat().map(String)}function Os(e,t){let{id:o,kind:n}=e;if(Rs(e))return t.has(o)?t.getAll(o).filter(Boolean):void 0;if(b(t,o)!=="")return n==="amount"?Number(b(t,o)):q(200,"An answer",b(t,o))}var $i=e=>e.target.closest("fieldset")?.querySelectorAll("input[name]")??[];function ki(e){let t=[e.detail.answer??e.detail.words].flat().map(String);for(let o of $i(e))o.type==="checkbox"||o.type==="radio"?o.checked=t.includes(o.value):o.value=t[0]??""}var xi=(e,t,o,n)=>E(o,({id:s,label:r})=>s+r,({id:s,label:r})=>i`<label class="choice">
    <input name=${e} type=${t} value=${s} ?checked=${n.includes(s)} />${h(r)}</label>`);function Ti(e,t){let{id:o,kind:n}=t,[s,r]=[j(t.text),Ss(t).join(", ")];return n==="text"?i`<input name=${o} autocomplete="off" aria-label=${s} value=${r} />`:n==="amount"?i`<div class="row amount"><input name=${o} type="number" min="0" max=${t.max??a} step="any" aria-label=${s} value=${r} />${h(t.unit??"")}</div>`:i`<div class="choices">${xi(o,Rs(t)?"checkbox":"radio",n==="slots"?wi(e):t.options,Ss(t))}</div>`}function As({room:e,seat:t},o){let n=i`<div class="actions"><dd-room-reader .token=${t.token} .photo=${e.photo} .voice=${e.voice&&o.kind==="text"} .question=${o.id} @reading=${ki}></dd-room-reader></div>`,s=o.public?L("Everybody sees this","warn"):L("Private","good");return i`<fieldset class="stack tight question"><legend>${h(o.text)} ${s}</legend>
    ${o.why?i`<p class="muted">${h(o.why)}</p>`:a}
    ${Ti(e,o)}${n}</fieldset>`}var ue=e=>me(e)&&e.overview.you.next==="answer",he=({room:e,panel:t})=>ue(e)||me(e)&&t==="answers";function fo({room:e,panel:t}){let o=e.mine.brief.filter(({id:s})=>s!=="times"),n=o.length>0&&o.every(({status:s})=>s==="answered"||s==="skipped");return t!=="answers"&&n}function go(e){let{brief:t}=e.room.mine,o=t.length===0||t.some(({id:n})=>n==="hours");return he(e)&&o&&!fo(e)}function Es(e){let{jobs:t,you:o}=e.room.overview;return go(e)?t:t.filter(n=>He(n,o.seat))}function Ds(e){return fo(e)?[]:e.room.mine.brief.filter(t=>t.id.includes(":")&&!(t.public&&t.status==="answered"))}function ji(e,t){let o=Os(e,t),n=e.status==="answered";if(o===void 0)return n?[{question_id:e.id,skip:!0}]:[];let s=JSON.stringify(o)===JSON.stringify(e.answer);return n&&s?[]:[{question_id:e.id,value:o}]}async function Ns(e){e.room.overview.choices||await k(e,"/v1/room/brief",{question_id:"hours",value:0})}var Ce=class extends ${constructor(){super(...arguments);this.taps={times:{},jobs:{}};this.shares=!0;this.countMeIn=!0;this.tap=o=>{this.taps=vs(this.taps,o)}}willUpdate(){if(this.hasUpdated)return;let{room:o,seat:n}=this.context,{you:s}=o.overview,r=Object.keys(s.times).length>0,l=!r&&!H(o)?.answered&&!fo(this.context);this.shares=s.shares||!r&&(n.sharesTimes??l),this.countMeIn=s.counted_in||l}offersCounting(o){let{room:n}=this.context,{you:s,jobs:r}=n.overview,l=!o.away||T(n)||r.some(m=>o.want(m)==="take");return n.upgraded&&(l||s.counted_in)}async send(o,n){let{context:s}=this,r={...o.answer(Es(s)),share:o.times.length>0?this.shares:void 0,charter:Ze(s.room)?.revision,count_me_in:this.offersCounting(o)?this.countMeIn:void 0};for(let m of Ds(s).flatMap(d=>ji(d,n)))await k(s,"/v1/room/brief",m);let l=s.room.mine.brief;l.some(({id:m,answer:d})=>m==="hours"&&d!==0)&&await Ns(s),await x("/v1/room/answer",{token:s.seat.token,body:r}),M(Object.assign(s.seat,{sharesTimes:r.share})),s.show(""),scrollTo(0,0),l.length===0&&await Ns(s)}render(){let{context:o}=this,{room:n,actions:s,armed:r,panel:l}=o,m=new ao(n.overview,this.taps),d=Ze(n)&&co(o),c=s.busy("answer"),p=m.times.length>1?"There are new dates":"The date has changed",f=go(o)?Qn(n):"Can you still do your part?";return xe(fo(o)?p:"Your answer",i`
      <form class="stack" tabindex="-1" aria-label="Your answer" ?data-panel=${l==="answers"}
        @submit=${s.submit("answer",g=>this.send(m,g))}>
        ${bs(m,this.tap,o)}${ys(m,this.tap)}
        ${ws(f,m,Es(o),this.tap)}
        ${E(Ds(o),({id:g})=>g,g=>As(o,g))}
        ${this.renderBoxes(m)}
        ${d&&i`<div class="muted">By sending, you agree to plan this ${d.company}.
          ${d.terms}</div>`}
        ${s.error("answer")}
        <div class="actions">
          <button class="primary" ?disabled=${c||!r}>${c?"Sending\u2026":"Send my answer"}</button>
          ${ue(n)?a:A(o,"","Cancel")}</div>
      </form>`)}renderBoxes(o){let n=o.overview.you.shares?" What you shared before stays in the room's log.":"",s=this.shares?"":`For each time that the organizer picks, they still learn if you can come.${n}`,r=Yo("Let the others see my answer",s,this.shares,d=>this.shares=d),l=o.away?"This is about the plan: you are still not coming. ":"",m=Yo("Count me in unless the time or my job changes",`${l}The room then signs for you, with your key, which this cluster's voters (its servers) hold.`,this.countMeIn,d=>this.countMeIn=d);return i`<div class="question">
      ${o.times.length>0?r:a}${this.offersCounting(o)?m:a}</div>`}};u([v({attribute:!1})],Ce.prototype,"context",2),u([y()],Ce.prototype,"taps",2),u([y()],Ce.prototype,"shares",2),u([y()],Ce.prototype,"countMeIn",2),Ce=u([w("dd-room-answer")],Ce);function Ci(e,t){let o=e.get(t);return o instanceof File&&o.size>0?o:void 0}async function Si(e){let[t,o,n]=["template","video","voice"].map(s=>Ci(e,s));if(t)return{template:await t.text()};if(!o&&!n)throw new I("malformed","nothing describes the sensor","choose a template, or a video if the room has a model");return{video:o,voice:n&&await Ko(n)}}function Ri(e,t){let o=c=>c.split(":").reduce((p,f)=>p*60+Number(f),0),[n,s,r]=[b(e,"from"),b(e,"until"),Number(b(e,"duration"))],l=1440,m=(o(s)-o(n)+l)%l;if((m===0&&n==="00:00"?l:m)<r)throw new I("malformed","no slot fits between these times","choose a later end, or a shorter slot");let d={template:"resource",name:b(e,"label"),windows:[{start:n,end:s}],duration:r,limit:Number(b(e,"limit")),prerequisites:b(e,"prerequisite")?[b(e,"prerequisite")]:void 0};return{template:JSON.stringify(d),time_zone:Je(t.overview)??be()}}function Oi({overview:e}){let t=e.jobs.flatMap(({title:o,time:n,places:[s]})=>s?i`<label class="choice">
    <input type="checkbox" name="need" value=${s.need_id} />
    <span>${h(o)}${n&&` (${D(n)})`}</span></label>`:[]);return t.length>0?i`<fieldset><legend>What needs it?</legend>${t}</fieldset>`:a}function _s({room:e,seat:t,actions:o},n,s,r,l){let m=`mint ${n}`,d=o.submit(m,async(c,p)=>{let f=new FormData;for(let[g,R]of Object.entries({label:b(c,"label"),needs:JSON.stringify(c.getAll("need")),...await r(c,e)}))R&&f.set(g,R);await x("/v1/room/mint",{token:t.token,body:f}),p.reset()});return i`<form class="stack" aria-label="New ${n}" @submit=${d}>
    <p class="muted">${s} It is tested first, and takes part once you approve it.</p>
    <label>Name of the ${n}<input name="label" required maxlength="40" /></label>
    ${Oi(e)}
    ${l}${o.error(m)}<div class="actions"><button ?disabled=${o.busy(m)}>${o.busy(m)?"Testing\u2026":`Add the ${n}`}</button></div>
  </form>`}var Ai=({photo:e,voice:t})=>i`
  <label>Template<input type="file" name="template" accept=".json,application/json" /><small>A JSON file that lists its readings and their thresholds.</small></label>
  ${e?i`<label>Or a short video of it<input type="file" name="video" accept="video/mp4,video/webm" /><small>MP4 or WebM, up to 20 MiB.</small></label>
    <label ?hidden=${!t}>And a voice note<input type="file" name="voice" accept="audio/*" /></label>`:a}`,Ei=i`
  <div class="pair"><label>Free from<input type="time" name="from" required value="09:00" /></label><label>Until<input type="time" name="until" required value="21:00" /></label></div>
  <small class="muted">Every day, in your time zone. One booking takes as many slots as the event needs.</small>
  <div class="pair"><label>Minutes a slot<input type="number" name="duration" required min="1" max="1440" value="60" /></label>
    <label>Most bookings<input type="number" name="limit" required min="1" value="2" /></label></div>
  <label>A condition that you vouch for<input name="prerequisite" maxlength="120" placeholder="Optional, such as: The key is back" /></label>`;function Ps(e){return e.room.may_mint?N("Add a sensor",_s(e,"sensor","A sensor measures something, as a thermometer does.",Si,Ai(e.room))):a}function Is(e){return e.room.may_mint?N("Add something to book",_s(e,"resource",`Do you manage a hall, a court or a van? Say when it is free, and the room books it for a job.
    The booking exists only in this room.`,Ri,Ei)):a}var Qo=(e,t)=>t.length===0?a:N(e,i`<ul class="rows">${t}</ul>`),Di=e=>Qo("What the agents said",[...e.talk.filter(t=>t.automatic),...e.mine.feed].sort((t,o)=>Date.parse(t.at)-Date.parse(o.at)).map(t=>i`<li><span class="grow">${h(t.text)}<small>For ${P(e,t.seat)} · ${Ve(t.at)}</small></span></li>`)),Ni=e=>Qo("Held back",e.stops.map(t=>i`<li><span class="grow">
  A ${t.to==="search"?"search":t.to==="image"?"request for a picture":"message"} from ${P(e,t.seat)}
  <small>${h(t.explain)}</small><small>${Ve(t.at)}</small></span></li>`)),_i={psi:"Compared answers privately",plan:"Worked out a plan",steward:"Checked a step against the room's rules"},Pi=e=>Qo("Activity",e.activity.toReversed().map(t=>{let n=t.tool==="steward:quarantine"||t.tool==="steward:release"?void 0:Object.entries(_i).find(([s])=>t.tool.startsWith(`${s}:`))?.[1];return i`<li><span class="grow">${P(e,t.seat)}: ${h(n??st(t.tool.replace(":",", ")))}
    ${n?a:i`<small>${h([t.args,t.result].filter(Boolean).join(": "))}</small>`}<small>${Ve(t.at)}</small></span>
    ${t.status==="failed"?oe(t.status):a}</li>`})),Ii=(e,t)=>JSON.parse(JSON.stringify(t),(o,n)=>typeof n=="string"&&["value","assignee","detail","label","yourPart"].includes(o)?n.replace(/[\w-]*\d\b/g,s=>$e(e,s)?.label??s):n);function Mi({room:e,door:t},o){let n=({detail:s})=>s.name==="consent.open"&&document.querySelector(".turn button.primary")?.focus();return!e.pack||o.length===0?a:N("The template's overview",o.map(s=>i`<dd-surface
    .messages=${kt([s,e.seats],()=>Ii(e,s))} .door=${t} .events=${["consent.open"]} @surface-event=${n}></dd-surface>`))}function Ms(e,t){let{room:o,state:{cost_meter:n}}=e,s=[n?.calls?i`<p class="muted">${F(n.calls,"call")} to an AI model, for ${$t(n.spent)} ${h(n.currency)}</p>`:a,Di(o),Ni(o),Pi(o),Mi(e,t),Ps(e)];return s.every(r=>r===a)?a:N("Behind the scenes",s)}function Fi({state:e},{device:t}){let o=e.events?.[t]?.payload?.content,n=JSON.parse(o??"{}").config?.fields;return(Array.isArray(n)?n:[]).filter(s=>Dn(s)&&typeof s.id=="string"&&typeof(s.unit??"")=="string")}var Fs=(e,t="")=>`${$t(e)} ${t}`.trim();function Li(e,{id:t,unit:o,threshold:n,lower_threshold:s}){let r=e.readings.find(({field:d})=>d===t),l=(d,c)=>typeof c=="number"?i`<small>Alarm ${d} ${h(Fs(c,o))}</small>`:a,m=r?.under?"Under its threshold":"Over its threshold";return i`<li><span class="grow">${h(t)}${l("below",s)}${l("above",n)}</span>
    ${r?i`<strong ${Et(String(r.value))}>${h(Fs(r.value,o))}</strong>`:i`<span class="muted">No reading</span>`}${r?.over?L(m,"bad"):a}</li>`}var Bi=({room:e},{hours:t,minutes:o=0,limit:n=0,prerequisites:s,holds:r,time_zone:l})=>i`
  ${On([["Open",t.join(", ")],["Time zone",l?.replaceAll("_"," ")],["Slots",`${Xn(o)}, at most ${F(n,"booking")}`],["Conditions",s.length>0?h(s.join("; ")):void 0]])}
  ${r.length>0?i`<ul class="rows" aria-label="Bookings">${r.map(m=>i`<li><span class="grow job">${h(Lt(e,m.need_id))}<small>${D({...m,zone:l})}</small></span>${oe(m.status)}</li>`)}</ul>`:a}`;function Ji({room:e,seat:t,actions:o},{device:n},s){let r=(m,d)=>o.submit(n,async(c,p)=>{let f=new FormData;f.set("device",n),f.set(m,await d(c));let{accepted:g}=await x("/v1/room/mint/frame",{token:t.token,body:f});if(!g)throw new I("no_reading","the model found no reading in the photo","take another, or enter the values");p.reset()});return i`<details><summary>Report a reading</summary><div class="stack">
    <form class="link-field" @submit=${r("values",m=>JSON.stringify(Object.fromEntries(s.filter(({id:d})=>b(m,d)).map(({id:d})=>[d,Number(b(m,d))]))))}><div class="stack tight">${s.map(({id:m,unit:d})=>i`<label>${h(d?`${m} (${d})`:m)}<input type="number" step="any" name=${m} ?required=${s.length===1} /></label>`)}</div><button ?disabled=${o.busy(n)}>Report it</button></form>
    ${e.photo?i`<form class="link-field" @submit=${r("frame",m=>ho(m.get("frame")))}>
      <label>Or a photo of its display<input type="file" name="frame" required accept="image/*" /></label><button ?disabled=${o.busy(n)}>Read</button></form>`:a}
  </div></details>`}function qi(e,t){let{room:o,actions:n}=e,{device:s,label:r,owner:l,state:m,needs:d}=t,[c,p,f]=[l===o.mine.seat&&o.phase!=="ended",t.template==="resource",Fi(e,t)],g=new Set(d.map(ge=>Lt(o,ge))),R=m==="seated"?oe("in use","good"):oe(m);return i`<div class="stack tight thing" role="group" aria-label=${j(r)}>
    <div class="row"><span class="grow"><strong>${h(r)}</strong><small>Owner: ${P(o,l)}</small>
      ${d.length>0?i`<small>For ${h([...g].join(", "))}</small>`:a}</span>
      ${o.phase==="ended"?a:R}</div>
    ${p?Bi(e,t):i`<ul class="rows">${f.map(ge=>Li(t,ge))}</ul>`}
    ${m==="late"?i`<p class="muted">It was not approved in time, so it takes no part.</p>`:a}
    ${c&&m==="tested"?i`${p?i`<p>If you approve it, the room signs its bookings, their conditions and their cancellations in your name.</p>`:a}
      ${Ne(e,s,"Approve it","/v1/room/mint/approve",[{device:s}],{style:"primary",about:j(r)})}`:a}
    ${c&&m==="seated"&&!p?Ji(e,t,f):a}${n.error(s)}</div>`}var Ls=e=>e.room.devices.length===0?a:S("Sensors and bookings",E(e.room.devices,({device:t})=>t,t=>qi(e,t)));var Se=(e,t)=>new I(e,`the log is refused: ${t}`,"keep the file, and tell the other members"),Bs=async e=>jn(new Uint8Array(await crypto.subtle.digest("SHA-256",wt(Oo(e)))));async function Hi(e,{x:t}){let[o,,n=""]=e.sig.split("."),s=Tn(wt(Oo({...e,sig:void 0,seq:void 0,ts:void 0,prev_hash:void 0}))),r=await crypto.subtle.importKey("raw",Ro(t),"Ed25519",!1,["verify"]);return crypto.subtle.verify("Ed25519",r,Ro(n),wt(`${o}.${s}`))}async function Wi(e,t){let{coalition_id:o,host_card_url:n,created_at:s}=e,r=new Map([["host",e.host_key]]),l={entries:0,signatures:0,head:await Bs({coalition_id:o,host_card_url:n,created_at:s})};for(let{event:m,stub:d,agent:c}of t){let p=++l.entries,f=m?.type==="coalition.projection",g=m?f?m.payload.source:{...m,hash:await Bs(m)}:d;if(g?.seq!==p)throw Se("seq_gap",`entry ${p} is missing`);if(g.prev_hash!==l.head)throw Se("chain_mismatch",`entry ${p} does not follow from what comes before it`);if(l.head=g.hash,!m)continue;if(m.coalition_id!==o)throw Se("coalition_mismatch",`entry ${p} belongs to another room`);m.type==="coalition.join"&&c&&m.on_behalf_of!=="host"&&r.set(m.on_behalf_of,c);let R=r.get(f?"host":m.on_behalf_of);if(R&&!await Hi(m,R))throw Se(f?"projection_signature":"envelope_signature",`the signature of entry ${p} does not hold`);R&&l.signatures++}return l}async function Js(e,t){if(!isSecureContext)throw new I("needs_https","the browser checks a log only over HTTPS","download it, and run deliberd coalition verify FILE");try{let[o,...n]=e.trimEnd().split(`
`).map(r=>JSON.parse(r));if(o.coalition_id!==t.room)throw Se("coalition_mismatch","it belongs to another room");if(o.host_key.x!==t.hostKey)throw Se("host_key_mismatch","its host key is not the one that you got when you joined");let s=await Wi(o,n);if(s.entries!==o.size||s.entries<t.seen)throw Se("seq_gap",`it has ${s.entries} entries and should have ${Math.max(o.size,t.seen)}`);return s}catch(o){throw o instanceof DOMException&&o.name==="NotSupportedError"?new I("no_ed25519","this browser cannot check Ed25519 signatures","download the log, and run deliberd coalition verify FILE"):o instanceof I?o:Se("schema_invalid","a line is not an entry of a log")}}var Xe=class extends ${constructor(){super(...arguments);this.actions=new B(this);this.fetchLog=()=>jt("/v1/log",{token:this.context.seat.token},o=>o.text());this.save=()=>{this.actions.run("save",async()=>Tt(`room-${this.context.seat.room}.jsonl`,this.refused??await this.fetchLog()))};this.verify=()=>{this.actions.run("verify",async()=>{let{seat:o,state:n}=this.context,s=Object.values(n.events??{}).reduce((r,{seq:l})=>Math.max(r,l),0);this.checked=void 0,this.refused=await this.fetchLog(),this.checked=await Js(this.refused,{...o,seen:s}),this.refused=void 0})}}render(){let{checked:o}=this;return i`<div class="stack">
      <p>The log is a signed record of every step, without the others' private answers.</p>
      ${o?O("good","The log is verified",i`This browser checked the chain of ${F(o.entries,"entry","entries")}, and ${F(o.signatures,"signature")}.
        The last hash is the same for every member: <code class="head-hash">${o.head}</code>`):a}
      ${this.actions.error("verify")}${this.actions.error("save")}
      <div class="actions"><button ?disabled=${this.actions.busy("save")} @click=${this.save}>Download the log</button>
        ${isSecureContext?i`<button ?disabled=${this.actions.busy("verify")} @click=${this.verify}>Verify the log</button>`:a}</div>
    </div>`}};u([v({attribute:!1})],Xe.prototype,"context",2),u([y()],Xe.prototype,"checked",2),Xe=u([w("dd-room-log")],Xe);function qs(e){St(e),z("/rooms")}var Xo=e=>i`<div class="actions"><button class="danger" @click=${()=>qs(e)}>Forget this room in this browser</button></div>`,Zo=e=>e===0?"less than a day":F(e,"day");function zi({keeping:{readable_days:e,archive_after_days:t,bytes_limit:o},phase:n,closes:s}){return i`<ul class="bullets">
    <li>${n==="ended"?"Private answers have been erased.":`The room ends by ${Be(s)}. Private answers are erased when it ends.`}</li>
    <li>You can read the room for ${Zo(e)} after its end.</li>
    ${t===void 0?a:i`<li>It moves to the server's archive ${Zo(t)} after its end.</li>`}
    <li>Names, messages and notes stay on the server until whoever runs it erases them.</li>
    ${o&&n!=="ended"?i`<li>A room holds up to ${Math.round(o/2**20)} MB.</li>`:a}</ul>`}var Hs=({room:e})=>e.phase!=="ended"?a:S(e.ended==="cancelled"?"This was cancelled":"This room has ended",i`<p>You can read it for ${Zo(e.keeping.readable_days)} after its end, so copy what you want to keep.</p>`);function Ui(e){let t=ae(e.room).filter(({status:n})=>n!=="done").length,o=(n,s)=>Y(e,"end",n,"/v1/coalition/dissolve",{reason:s},{style:"danger"});return N("End the room",i`<p>This ends the room for everybody and erases the private answers. It cannot be undone. ${t>0?`${F(t,"job is","jobs are")} not done.`:""}</p>
    ${e.actions.error("end")}<div class="actions">${o("End as finished","completed")}${o("Call it off","cancelled")}</div>`)}var Yi=e=>N("Leave the room",i`<p>Your jobs go back to the others, and you can no longer open the room.</p>${e.actions.error("leave")}
  <div class="actions">${_(e,"leave","Leave for good",()=>k(e,"/v1/room/leave").then(()=>qs(e.seat)),{style:"danger"})}</div>`);function Ws(e){let{room:t,seat:o}=e;return i`${N("What is kept, and for how long",i`${zi(t)}<dd-room-log .context=${e}></dd-room-log>`)}
    ${t.phase==="ended"?Xo(o):T(t)?Ui(e):Yi(e)}`}function en(e,[t,...o],n){let{op:s,path:r,value:l}=n;if(t===void 0)return l;let m=()=>new Error(`the patch cannot ${s} ${r}`),d=s==="add"&&o.length===0,c=s==="remove"&&o.length===0;if(Array.isArray(e)){let p=t==="-"?e.length:/^\d+$/.test(t)?Number(t):1/0;if(p>e.length-(d?0:1))throw m();return c?e.toSpliced(p,1):e.toSpliced(p,d?0:1,en(e[p],o,n))}if(typeof e!="object"||e===null||!d&&!Object.hasOwn(e,t))throw m();return c?Object.fromEntries(Object.entries(e).filter(([p])=>p!==t)):{...e,[t]:en(e[t],o,n)}}function zs(e,t){return t.reduce((o,n)=>{if(!["add","replace","remove"].includes(n.op))throw new Error(`the patch has the operation ${n.op}`);let s=n.path.split("/").slice(1).map(r=>r.replaceAll("~1","/").replaceAll("~0","~"));return en(o,s,n)},e)}var Vi=2,Gi=200,Ki=3e3,vo=class{constructor(t,o){this.host=t;this.token=o;this.surfaces=new Map;this.turn=new Sn("feeds",Vi,()=>this.restart());this.update=()=>{let{held:t}=this.turn;this.turn.want(!document.hidden),t===this.turn.held&&this.restart()};this.read=t=>async o=>{let n=await o("/v1/feed?log=false",{headers:{Authorization:`Bearer ${this.token()}`}});if(!n.ok||!n.body)throw await Jn(n);for await(let{data:s}of Cn(n.body)){if(!s)continue;let r=JSON.parse(s);this.take(r),r.type==="STATE_SNAPSHOT"&&t()}};t.addController(this)}hostConnected(){document.addEventListener("visibilitychange",this.update),this.update()}hostDisconnected(){document.removeEventListener("visibilitychange",this.update),this.turn.want(!1),this.running?.abort()}restart(){this.running?.abort(),this.follow((this.running=new AbortController).signal)}async follow(t){for(;!t.aborted&&(!document.hidden||!this.state);){let o=new AbortController,n=()=>this.turn.held||setTimeout(()=>o.abort(),Gi);try{await xn(this.read(n),{signal:AbortSignal.any([t,o.signal]),patience:1e4}),await bt(300)}catch(s){if(t.aborted)return;if(o.signal.aborted){await bt(Ki);continue}this.error=s,this.host.requestUpdate(),await bt(3e3)}}}take(t){switch(t.type){case"STATE_SNAPSHOT":if(t.snapshot.room&&!t.snapshot.room.when)throw new I("bad_response","this server runs an older version","the page reconnects by itself",{},!0);this.state=t.snapshot,this.error=void 0;break;case"STATE_DELTA":this.state=zs(this.state,t.delta);break;case"ACTIVITY_SNAPSHOT":t.activityType==="a2ui-surface"&&this.surfaces.set(t.messageId,Vn(this.surfaces.get(t.messageId)??[],t.content.messages));break;case"RUN_ERROR":throw new I(t.code??"run_error",t.message,"the page reconnects by itself",{},!0);default:return}this.host.requestUpdate()}};var Qi=64;function Zi(e,t){let o=se(),n=({room:r})=>o.filter(l=>l.room===r).length<=1,s=r=>n(e)&&n(r)||r.name===t;return o.filter(r=>r.room!==e.room&&s(r)).slice(0,Qi).map(r=>r.token)}var Xi=e=>e.text.replace(/^\s*<!--.*?-->/s,"").replace(/^# .*$/m,"").trim(),_e=class extends ${constructor(){super(...arguments);this.name="";this.ended=!1;this.lessons=new J(this,async()=>{let o={earlier:Zi(this.seat,this.name)},{skills:n}=await x("/v1/skills",{token:this.seat.token,body:o});return n.filter(s=>s.id).reverse()})}willUpdate(o){this.hasUpdated&&o.size>0&&this.lessons.reload()}render(){let{value:o=[]}=this.lessons;return o.length===0?a:N(this.ended?"Lessons for next time":"Lessons from earlier rooms",o.map(n=>i`<h2>${h(n.title)}</h2><p class="prose">${C(Xi(n))}</p>`))}};u([v({attribute:!1})],_e.prototype,"seat",2),u([v({attribute:!1})],_e.prototype,"name",2),u([v({attribute:!1})],_e.prototype,"ended",2),_e=u([w("dd-room-lessons")],_e);function Us({room:e,seat:t}){if(!e.pack)return a;let o=ie(e,t.participant);return i`<dd-room-lessons .seat=${t} .name=${o} .ended=${e.phase==="ended"}></dd-room-lessons>`}var Ys=e=>e.normalize("NFKC").replace(/[\p{C}\p{Z}\p{DI}]/gu,"").toLowerCase();function Vs(e){let{room:t,seat:o,actions:n}=e,s=at(t).find(({label:m})=>Ys(m)===Ys(o.typedName??""));if(!s||s.you||ke(t)?.joined_as||t.phase==="ended")return a;let r=async()=>{await k(e,"/v1/room/leave"),St(o),z(`${V({...o,participant:s.seat})}?twice`,!0)},l=()=>Promise.resolve(M(Object.assign(o,{typedName:void 0})));return xe(i`Somebody called ${h(s.label)} is here already`,i`
    <p>So you are ${P(t,t.mine.seat)}. If you joined before, give up this second place and go back to your first.</p>${n.error("namesake")}
    <div class="actions">${_(e,"namesake","That is me",r)}${_(e,"namesake","I am somebody else",l)}</div>`)}var bo="no-contact-details-in-room",yo=(e="")=>O("accent","Share this with everybody in the room?",i`
  <div class="stack tight">It has contact details, so it was not sent yet. Once shared, it stays in the room's log.
    <div class="actions"><button name="share" value=${e}>Yes, share it</button></div></div>`),Gs=e=>/^\+?[\d ()./-]+$/.test(e)&&!e.includes("(0)")?i`<a class="phone" href="tel:${e.replace(/[^\d+]/g,"")}">${h(e)}</a>`:h(e);function Ks(e){let{room:t,panel:o}=e;if(t.phase==="ended"||!t.upgraded)return a;let n=H(t)?.phone??"",s=`${n?"Change":"Share"} my phone number`;if(o!=="phone")return A(e,"phone",s,{style:"small"});let r=i`<label>Your phone number<input name="phone" type="tel" autocomplete="tel" value=${n} />
    <small>Everybody in the room sees it, also those who join later.
      Empty the field to hide it again; it stays in the room's log.</small></label>`;return Q(e,"Save the number",r,l=>k(e,"/v1/room/phone",{phone:b(l,"phone")}))}async function ft(e){let t=e.currentTarget,o=t.closest(".copyable")?.querySelector("input, textarea");if(!o)return;o.focus(),o.setSelectionRange(0,o.value.length);let n=navigator.clipboard?await navigator.clipboard.writeText(o.value).then(()=>!0,()=>document.execCommand("copy")):document.execCommand("copy");t.classList.toggle("copied",n),setTimeout(()=>t.classList.remove("copied"),3e3)}var gt=(e,t,o="")=>i`<div class="link-field copyable">
  <label>${e}<input readonly .value=${t} /></label>
  <button type="button" class=${o} aria-description=${e} @click=${ft}>Copy</button></div>`,et=e=>yt(e)?i`<small class="asked">This link works only on this computer. For a phone, the server needs an address that
    other devices can reach.</small>`:a;function tn(e,t){let{overview:o,phase:n}=e.room;if(t?.kind!=="person"||!o.choices||n==="ended")return a;let s=t.you?"Correct my name":"Correct the name";return A(e,`name ${t.seat}`,s,{style:t.you?"small":""})}function Qs(e){let t=e.room.seats.find(({seat:n})=>e.panel===`name ${n}`);if(!t)return a;let o=i`<label>Name
    <input name="name" required maxlength="40" autocomplete="off" .value=${t.label} />
    <small>The list of people still shows the earlier name.</small></label>`;return Q(e,"Save the name",o,n=>k(e,"/v1/room/name",{seat:t.seat,name:b(n,"name")}))}var ea=4,ta={answer:"answer",charter:"agree",time:"pick a time",plan:"agree",job:"agree"},on=(e,t)=>e.overview.people.find(({seat:o})=>o===t.seat);function oa(e,t){let o=on(e,t);return o?o.awaited?oe(`yet to ${ta[o.awaited]}`,"warn"):o.waiting?oe("waiting list"):o.coming==="no"?oe("not coming"):o.answered?oe("answered","good"):oe("no answer"):a}var na=(e,t)=>[t.you&&"you",t.owner&&"organizer",t.kind!=="person"&&!t.label.endsWith(")")&&t.kind,e.pack&&t.role,t.joined_as&&`joined as ${t.joined_as}`,t.reissued&&`the organizer made ${F(t.reissued,"new link")} for them`].filter(Boolean).join(" \xB7 "),Pe=class extends ${constructor(){super(...arguments);this.links={};this.showsAll=!1}async reissue({seat:o,label:n}){if(!confirm(`Make a new link for ${j(n)}? Their old one stops working, and everybody sees that you did this.`))return;let{seat:s}=this.context,{token:r}=await x("/v1/room/reissue",{token:s.token,body:{seat:o}});this.links={...this.links,[o]:Re({room:s.room,hostKey:s.hostKey,participant:o,token:r},le().origin)}}async release({seat:o}){let{context:n}=this;await k(n,"/v1/room/release",{seat:o});let{room:s}=n;s.begin.can&&!s.open_ended&&Mo(s)===0&&await k(n,"/v1/room/begin"),n.show("")}async expel({seat:o,label:n}){confirm(`Remove ${j(n)}? They lose their jobs and can no longer open the room.`)&&await k(this.context,"/v1/room/remove",{seat:o})}render(){let{room:o}=this.context,n=at(o).filter(({kind:d})=>d!=="device"),s=this.showsAll||n.length<=ea?n:n.filter(d=>{let c=on(o,d);return c?.awaited||c?.phone||d.reissued}),r=E(s,({seat:d})=>d,d=>this.renderMember(d)),l=o.open_ended?0:Mo(o),m=i`<ul class="rows" ?hidden=${s.length===0}>${r}</ul>
      <div class="actions">
        <button class="small" ?hidden=${s.length===n.length} @click=${()=>this.showsAll=!0}>
          Show all ${n.length}</button>
        ${tn(this.context,ke(o))}${Ks(this.context)}</div>
      ${Qs(this.context)}`;return S("People",m,l>0?i`<span class="muted">${l} still to join</span>`:void 0)}renderMember(o){let{context:n}=this,{room:s}=n,r=`person ${o.seat}`,l=on(s,o)?.phone,m=T(s)&&!o.you&&["person","agent"].includes(o.kind);return i`<li aria-label=${j(o.label)}>${zt(s,o.seat)}
      <span class="grow"><strong>${h(o.label)}</strong> ${oa(s,o)}<small>${h(na(s,o))}</small>
        ${l&&Gs(l)}</span>
      ${m?A(n,r,"Options",{style:"quiet",about:j(o.label)}):a}
      ${m&&n.panel===r?this.renderSteps(o,r):a}</li>`}renderSteps(o,n){let{context:s}=this,[r,l]=[this.links[o.seat],j(o.label)];return i`<div class="stack tight below" tabindex="-1" data-panel>
      ${tn(s,o)}
      ${o.state==="late"?a:i`${_(s,n,`Go on without ${l}`,()=>this.release(o))}
        <small class="muted">They can still read along, and join in again.</small>`}
      ${r?[gt(`Send this only to ${l}`,r),et(r)]:o.kind==="person"?_(s,n,`Make a new link for ${l}`,()=>this.reissue(o)):a}
      ${_(s,n,`Remove ${l}`,()=>this.expel(o),{style:"danger"})}${s.actions.error(n)}</div>`}};u([v({attribute:!1})],Pe.prototype,"context",2),u([y()],Pe.prototype,"links",2),u([y()],Pe.prototype,"showsAll",2),Pe=u([w("dd-room-people")],Pe);var Zs=e=>e.room.phase==="ended"||me(e.room)||ke(e.room)?.state!=="late"?a:S("The others went on without you",i`<p>You can read along and chat. To have a say and take a job, join in.</p>${e.actions.error("rejoin")}
    <div class="actions">${Y(e,"rejoin","Count me in","/v1/room/rejoin",{},{style:"primary"})}</div>`);var sa=({title:e,everybody:t,places:o,time:n})=>({title:e,everybody:t,places:t?void 0:o.length,time:n&&{start:n.start,end:it(n),all_day:n.all_day,zone:n.zone}});function wo(e,t){let o=(c,p)=>{let f=p.querySelector("dd-job-editor");return k(e,"/v1/room/jobs",{...f?.value,job_id:t?.id})},{overview:n}=e.room,{when:s,times:r}=n,l=t?.time?t.time.zone:Je(n),m=()=>Vt((s?[s]:r).map(Z)),d=i`<dd-job-editor .job=${t&&sa(t)} .eventDay=${m}
    .zoneField=${n.choices||l?Ge(l):a}></dd-job-editor>
    ${t?.time?a:Xt}
    ${t&&i`<small class="muted">With a new title or time, those who have the job are asked again.</small>`}`;return Q(e,t?"Save the job":"Add the job",d,o)}function Xs(e,t){if(!T(e.room)||!e.room.upgraded)return a;let o=j(t.title),n=async()=>{confirm(`Remove \u201C${o}\u201D from the plan, for everybody?`)&&(await k(e,"/v1/room/jobs",{job_id:t.id,remove:!0}),e.show(""))};return[A(e,`edit ${t.id}`,"Correct the job",{about:o}),_(e,t.id,"Remove the job",n,{about:o,style:"danger"})]}function er(e){let t=i`<label>Title<input name="title" required autocomplete="off" value=${e.room.title} /></label>`;return Q(e,"Save the title",t,o=>k(e,"/v1/room/title",{title:q(zo,"The title",b(o,"title"))}))}function tr(e){let t=i`<label>Note for the guests
    <textarea name="note" rows="3" .value=${e.room.overview.guest_note?.text??""}></textarea>
    <small>Everybody who has the room's link can read it. Earlier notes are not erased.</small></label>`;return Q(e,"Save the note",t,o=>k(e,"/v1/room/note",{note:q(ht,"The note",b(o,"note"))}))}function or(e){let t=i`<label>Place<input name="place" autocomplete="off" value=${e.room.overview.place} /></label>`;return Q(e,"Save the place",t,o=>k(e,"/v1/room/place",{place:q(Uo,"The place",b(o,"place"))}))}var nn=e=>T(e)&&(e.upgraded?e.overview.state==="answering":e.begin.can),sn=e=>e.upgraded?{now:!0}:{};function nr(e){let{room:t,actions:o}=e;if(!nn(t))return a;let n=t.model&&t.begin.can&&(t.open_ended||t.begin.open_seats>0),s=t.overview.people.filter(({answered:m})=>m).length<2,r=t.upgraded?"The others can still answer.":"Nobody new can join after that.",l=(m,d)=>Y(e,"begin",m,"/v1/room/begin",{...sn(t),helpers:d},{style:d||s?"":"primary"});return i`<div class="stack tight">
    ${l("Plan now",!1)}${n?l("Plan with AI helpers too",!0):a}
    <small class="muted">
      ${s?"So far, the plan would have only you.":"It goes on with those who have answered."} ${r}
      ${n?"AI helpers can write drafts for you. They cannot do anything in the real world.":""}</small>
    ${o.error("begin")}</div>`}var ra=2e3;function sr({seat:e,door:t},o){if(o.text&&o.kind!=="image")return i`<p class="prose">${C(o.text)}</p>`;let n=s=>/^\/v1\/room\/media\/\w+$/.test(s)?jt(s,{token:e.token},r=>r.blob()):Promise.reject(new Error("not a picture of this room"));return i`<dd-surface .messages=${o.messages} .door=${t} .level=${3} .events=${[]} .media=${n}></dd-surface>`}var rr=i`<div>${L("Automatic draft: may be wrong","warn")}</div>`;function ia(e,t){let{room:o}=e,n=o.results.findLast(({need_id:s,replaced_by:r,draft:l})=>!l&&[s,r].includes(t.id));return!n?.replaced_by||!n.text||$s(e,n)?a:i`<p class="inset below prose"><span class="muted">${P(o,n.by)} wrote earlier:</span> ${C(n.text)}</p>`}var rn=(e,t,o)=>Y(e,t,"It needs doing again","/v1/room/say",{text:"This needs doing again.",needs:[o.id]},{about:j(o.title)});function ir(e,t,o){let{room:n}=e,[s,r]=[dt(n,t),Jt(n,t)];return i`${s&&(!s.draft||r)?i`<div class="stack tight inset below result">
      ${o?i`<small class="muted">${P(n,s.by)}</small>`:a}
      ${s.draft?rr:a}${sr(e,s)}</div>`:a}
    ${ia(e,t)}
    ${r&&s&&t.status==="committed"&&Oe(n)?i`<div class="actions below">${Y(e,t.id,"Mark done","/v1/room/done",{task_id:t.id},{about:j(t.title)})}</div>`:a}`}function aa(e,t,o){let n=r=>{let l=r.target.closest("form")?.querySelector("[name=result]");l?.setRangeText(o.text??""),l?.focus()},s=(r,l)=>Y(e,t,r,"/v1/room/result",{task_id:o.need_id,...l});return i`<div class="stack tight inset result">${rr}${sr(e,o)}
    <div class="actions">${s("Use it",{keep:!0})}
      ${o.text&&o.kind!=="image"?i`<button type="button" @click=${n}>Edit it</button>`:a}${s("Discard",{discard:!0})}</div></div>`}var $o=class extends Error{constructor(o){super("the note has contact details");this.finishing=o}};async function la(e,t,o){try{await k(e,"/v1/room/result",t)}catch(n){throw n instanceof I&&n.details.policy===bo?new $o(o):n}}var ar=({title:e,time:t})=>i`<div><h3 class="job">${C(e)}</h3>
  ${t?i`<p class="muted">${D(t)}</p>`:a}</div>`,da=e=>i`<div class="question">${ar(e)}
  <p class="muted">Asked of everybody</p></div>`;function lr(e,t){let{room:o,actions:n}=e,[s,r,l]=[`result ${t.id}`,dt(o,t),t.id],m=o.overview.jobs.find(({places:ve})=>ve.some(({need_id:ot})=>ot===t.id))??{title:t.title},d=r&&!r.draft&&r.kind!=="image"?r.text??"":"",c=n.submit(s,async ve=>{let ot=q(ra,"The note",b(ve,"result")),So=ve.has("done")||ve.get("share")==="done",Pr=ot?{task_id:l,text:ot,share:ve.has("share")||void 0}:{task_id:l,discard:!0};ot!==d?await la(e,Pr,So):r?.draft&&So?await k(e,"/v1/room/result",{task_id:l,discard:!0}):t.recheck&&await k(e,"/v1/room/result",r?.draft?{task_id:l,discard:!0}:{task_id:l,keep:!0}),So&&await k(e,"/v1/room/done",{task_id:l})}),[p,f]=[n.busy(s),t.status==="done"],g=t.recheck?i`<button class="primary" ?disabled=${p}>Yes, this is right</button>${f?rn(e,s,t):a}`:i`${f?a:i`<button class="primary" name="done" ?disabled=${p}>Mark done</button>`}<button ?disabled=${p}>Share the note</button>`,R=n.failure(s),ge=i`<form class="stack tight" aria-label=${j(K(m))} @submit=${c}>
    ${r?.draft?aa(e,s,r):a}
    <textarea name="result" rows="2" aria-label="Note for the others" placeholder="Anything the others should know? (optional)" .value=${d}></textarea>
    ${R instanceof $o?yo(R.finishing?"done":""):n.error(s)}
    <div class="actions">${g}</div></form>`;return f&&!t.recheck?i`<details class="question"><summary>Done: ${C(K(m))}</summary>${ge}</details>`:i`<div class="stack tight question">${ar(m)}
    ${t.detail&&t.detail!==t.title?i`<p class="muted">${C(t.detail)}</p>`:a}${ge}</div>`}function dr(e){let{room:t}=e,o=ae(t).filter(({assignee:s,status:r,recheck:l})=>!l&&s===t.mine.seat&&["committed","done"].includes(r)),n=H(t)?.answered?t.overview.jobs.filter(s=>Ft(t,s)):[];return o.length+n.length===0||t.phase==="ended"?a:S("Your jobs",i`${E(o,({id:s})=>s,s=>lr(e,s))}
    ${n.map(da)}`)}function mr(e){let{room:t}=e,o=Ht(t);return o.length===0?a:xe("Still right?",i`<p class="muted">This was for the earlier date. Now: ${we(t.overview)}. Change the note if you need to.</p>
    ${E(o,({id:n})=>n,n=>lr(e,n))}`)}var ma=e=>e.places.filter(({state:t})=>t==="proposed"||t==="agreed"),cr=(e,t)=>t.places.some(({seat:o})=>o===e.mine.seat),ca=(e,t)=>qe(t).length>0&&!cr(e,t)&&(!H(e)?.waiting||t.apart);function pr(e,t,o,n,s=""){let r={jobs:{[t.id]:n},only_chosen:e.room.overview.choices};return Ne(e,t.id,o,"/v1/room/answer",[r],{about:j(K(t)),style:s})}var ur=(e,t,o,n)=>Y(e,t.id,i`<span>${o}</span>`,"/v1/room/job",n,{about:j(K(t))}),pa=(e,t,o)=>ur(e,t,i`Take over from ${h(We(o))}`,{need_id:o.need_id,want:"take"}),ua=(e,t)=>T(e)||e.overview.people.find(({seat:o})=>o===t.seat)?.decides!==!1;function hr(e,t){let{room:o}=e,n=lt(o,t),s=n.filter(({status:p})=>p==="done").map(p=>rn(e,t.id,p));if(t.places.every(({state:p})=>p==="done"))return s;let r=cr(o,t)||o.overview.you.jobs[t.id]==="take",l=qe(t).length>0,m=Oe(o)&&!H(o)?.waiting&&!l&&!r?ma(t):[],c=o.model&&o.seats.some(({kind:p,owner:f})=>p==="helper"&&!f)&&n.find(p=>p.status!=="done"&&!Jt(o,p));return[r?pr(e,t,"Give it back","refuse"):a,...m.filter(p=>ua(o,p)).map(p=>pa(e,t,p)),c?ur(e,t,"Have an AI helper write a draft",{need_id:c.id,want:"helper"}):a,...s]}function ha(e,t){let{room:o}=e,n=e.panel!=="jobs"||t.id===o.overview.jobs[0]?.id;return i`<div class="actions below" tabindex="-1" ?data-panel=${n}>
    ${ue(o)?a:hr(e,t)}${Xs(e,t)}</div>`}function ko(e,t){return lt(e.room,t).map(o=>i`
    ${o.recheck?i`<p class="asked job below">${qt(o)}</p>`:a}
    ${ir(e,o,t.places.length>1)}`)}function xo(e,t){let{room:o,panel:n,actions:s}=e;if(!me(o)||t.everybody&&!T(o))return ko(e,t);if(n===`edit ${t.id}`)return i`<div class="below">${wo(e,t)}</div>`;let r=n==="jobs"||n===`job ${t.id}`,l=T(o)||hr(e,t).some(d=>d!==a),m=A(e,`job ${t.id}`,"Change",{style:"quiet",about:j(K(t))});return i`${ca(o,t)&&!ue(o)?pr(e,t,"I'll do it","take","small"):a}
    ${n!=="jobs"&&l?m:a}${ko(e,t)}
    ${r?ha(e,t):a}${s.error(t.id)}`}function an(e,t){let[o]=Ae(e.room).flatMap(n=>Ye(e.room,n));return o?Qe(e,"plan",t,[o],!1):a}function fa(e,t,o){let{room:n}=e,s=o.asked_by??"",r=mo(e,o),l=c=>mo(e,c)===s&&Fo(c,t)===r,m=r&&ae(n).find(l),d=({id:c})=>C(Bt(n,c));return i`<p class="inset">
    ${s===n.mine.seat?"You ask":i`${P(n,s)} asks`} to take over “${d(o)}”.
    ${m?i`${P(n,r)} would do “${d(m)}” instead.`:a}</p>`}var fr=(e,t)=>ae(e.room).filter(o=>o.asked_by&&o.asked_by===Fo(o,t)).filter(o=>o.asked_by!==mo(e,o)).map(o=>fa(e,t,o));function ga(e,t){let o=n=>{let s=t.jobs.find(({need_id:l})=>l===n.need_id)?.seat;if(s===void 0)return n.state==="proposed"?{...n,state:"open",seat:""}:n;let r=s===n.seat?n.booked:void 0;return{...n,state:"proposed",seat:s,name:s&&ie(e,s),booked:r}};return e.overview.jobs.map(n=>({...n,places:n.places.map(o)}))}function gr(e){let{room:t}=e,o=Ae(t);if(!(o.length<2))return E(o,({id:n})=>n,(n,s)=>{let r=t.overview.state==="choosing"?[]:Ye(t,n);return i`<div class="stack plan" role="group" aria-label=${j(n.label)}>
      <h3>${h(n.label)}</h3>${fr(e,n)}
      ${mt(ga(t,n),t.mine.seat,s===0?l=>xo(e,l):void 0)}
      ${n.accepted.length>0?i`<p class="muted">Agreed so far: ${Kn(t,n.accepted)}.</p>`:a}
      ${r.length>0?Qe(e,"plan","I agree",r,!0):a}</div>`})}function va(e){if(!Ze(e.room))return a;let{company:t,terms:o}=co(e);return i`<div class="muted">${h(Ts(e))} You agree to plan this ${t}. ${o}</div>`}function vr(e){let{room:t}=e,{you:o,jobs:n,digest:s}=t.overview,[r,...l]=Ae(t);if(l.length>0&&!Ze(t))return a;let m=r?fr(e,r):[];if(o.next!=="agree")return m;let d=n.filter(p=>He(p,o.seat)),c=d.map((p,f)=>i`${f>0?", ":""}<strong>${C(K(p))}</strong>`);return i`${m}${d.length>0?i`<p>The others will count on you for: ${c}</p>`:a}
    ${va(e)}
    ${Ne(e,"plan","I agree","/v1/room/agree",[{digest:s}],{style:"primary"})}
    ${m.length>0?an(e,"Keep it as it was"):a}`}function br(e){let t=i`<label>The most people who can come, including you
    <input name="limit" type="number" min="1" value=${e.room.overview.limit??""} />
    <small>Further guests go on a waiting list. Leave it empty for no limit.
      If a guest brings too many, ask them to change their answer, or remove them under People.</small></label>`;return Q(e,"Save the limit",t,o=>k(e,"/v1/room/limit",{limit:Number(b(o,"limit"))}))}function ba(e,t){let{room:o}=e,{when:n,state:s}=o.overview;return t.id===n?.id&&s!=="choosing"?a:_(e,"times","Pick",async()=>{await k(e,"/v1/room/times",{choose:t.id}),o.upgraded&&nn(o)&&await k(e,"/v1/room/begin",sn(o))},{style:"small",about:D(t)})}function yr(e){let{overview:t}=e.room,o=Je(t),n=i`<dd-room-time-picker .given=${Wt(e.room).map(s=>({...s,zone:o}))}>
    </dd-room-time-picker>
    ${t.choices||o?Ge(o):Kt()}
    <p class="muted">Everybody is asked about a new time. Their answers about the others stay.</p>`;return Q(e,"Save the date",n,(s,r)=>k(e,"/v1/room/times",{times:so(r)}))}function ya(e){let{room:t}=e,o=t.when.state==="choose"?"Too few answers to compare times":"No time suits everybody",n=T(t)?"You":h(Mt(t));return i`${O("warn",o,i`${n} can pick a time anyway, or suggest others.`)}
    ${T(t)?A(e,"times","Suggest other times"):a}`}function wr(e){let{room:t,actions:o}=e,{overview:n}=t,s=n.state==="choosing";if(n.times.length<2&&!s)return a;let r=he(e),l=Bo(n,T(t)&&!r?m=>ba(e,m):void 0);return i`<details ?open=${!r&&(s||!n.when)}>
      <summary>Who can come when</summary>${l}</details>
    ${s&&!r?ya(e):a}${o.error("times")}`}var $r=e=>e.overview.you.next==="agree"&&!T(e),wa=e=>Ae(e).flatMap(({jobs:t})=>t).some(({need_id:t,seat:o})=>!e.needs.find(({id:n})=>n===t)?.takers.includes(o));function $a(e){let{room:t}=e,{jobs:o,place:n}=t.overview,s=t.mine.asks.filter(({kind:m})=>m==="charter"),r=[t.overview.choices?A(e,"title","Correct the title"):a,t.overview.choices?A(e,"note","Change the note for the guests"):a,A(e,"times","Change the date"),t.upgraded?A(e,"place",n?"Change the place":"Set the place"):a,A(e,"new job","Add a job"),t.overview.choices?A(e,"limit","Limit how many can come"):a],l=i`${s.length>0?Qe(e,"plan","Count me out",s,!1):a}
    <p class="muted">For another date or a new job, ask ${h(Mt(t))} in the chat.</p>`;return i`<div class="stack tight inset" tabindex="-1" data-panel>
    <h3>${$r(t)?"What is wrong?":"What do you want to change?"}</h3>
    ${A(e,"answers","Change my answer")}
    ${o.length>0?A(e,"jobs","Change a job"):a}
    ${wa(t)?an(e,"Split the jobs another way"):a}
    ${T(t)?r:l}</div>`}var ka={changes:$a,title:er,note:tr,times:yr,place:or,"new job":wo,limit:br};function xa(e){let{change:t}=e;return!t||!e.needs.some(({id:o,assignee:n,status:s})=>t.needs.includes(o)&&!n&&s!=="replaced")?a:i`<p class="muted">${t.seat==="host"?a:i`${P(e,t.seat)} made a change: `}${C(t.text)}</p>`}function Ta(e){let{room:t,actions:o,panel:n}=e;if(!me(t))return a;let s=Ae(t).length,r=s>1?"None of these":"Not this plan",l=t.mine.objects&&s===0&&t.plan_notes.length>0;return i`${xa(t)}${he(e)?a:[vr(e),nr(e)]}
    ${l?Y(e,"plan","Look again at the plans I turned down","/v1/room/reconsider",{}):a}
    ${o.error("plan")}
    ${A(e,"changes",$r(t)?r:"Change something")}
    ${ka[n]?.(e)}`}function kr(e){let{room:t,panel:o}=e,{overview:n}=t,s=he(e),r=o==="jobs"||o.startsWith("edit "),l=es(n,{belowTime:wr(e),jobs:go(e)&&!r?a:gr(e),afterJob:m=>(s&&!r?ko:xo)(e,m),footer:s&&!T(t)?a:Ta(e)});return i`<div class=${n.you.next&&!s?"turn":""}>${l}</div>`}var xr=({room:e})=>e.sets.length===0?a:S("In common",e.sets.map(t=>i`<div class="stack tight"><h3>${h(t.label)}</h3>
  ${t.values.length>0?i`<ul class="shared">${t.values.map(o=>i`<li>${h(o)}</li>`)}</ul>`:i`<p>${t.count||"Nothing"} in common</p>`}</div>`));var ja=["Answer","Agree","Do it"],Ca={answering:0,choosing:1,planning:1,deciding:1,agreed:2,ended:3},ln=e=>e.overview.you.next!==""||Ht(e).length>0||Go(e).length>0;function Sa(e){if(H(e)?.waiting)return["You move up automatically when a place is free."];let{state:t,you:o,people:n}=e.overview,{brief_closes:s=""}=e.mine,r=Date.parse(s),l=t==="answering"&&r>Date.now()&&r<Date.parse(e.closes),m=e.upgraded?" The others can still answer after that.":"",d=ae(e),c=d.filter(({recheck:g})=>g).length,p=!ln(e),f=p&&t!=="answering"&&n.some(({awaited:g})=>g);return[l&&`On ${Be(s)}, the room goes on with those who have answered.${m}`,c>0&&`${F(c,"job needs","jobs need")} checking for the new date.`,c===0&&d.length>0&&d.every(({status:g})=>g==="done")&&"Every job is done.",f&&T(e)&&"No reply? Under People, you can go on without somebody.",p&&o.counted_in&&t!=="agreed"&&!T(e)&&"Your answer is in. You are asked again only if the time or your job changes."].filter(g=>g!==!1)}function Tr(e){if(e.phase==="ended")return a;let{state:t,headline:o}=e.overview,n=ue(e)?0:Ca[t],s=H(e)?.waiting,r=s?`You are number ${s} on the waiting list.`:o,l=(m,d)=>i`<li class=${d<=n?"reached":""} aria-current=${d===n?"step":a}>${m}</li>`;return i`<ol class="progress" aria-label="Progress">${ja.map(l)}</ol>
    <p class="for-you" role="status">${W("info")}
      <span class="grow">${h(r)} ${Sa(e).map(m=>i`<small>${m}</small>`)}</span></p>`}var dn="/v1/room/notify",jr="Keep this page open instead",mn=e=>`room/${encodeURIComponent(e)}/`;async function cn(e){if(!_n||!("PushManager"in window)||!("Notification"in window))return"unsupported";if(Notification.permission==="denied")return"denied";try{return Do()&&await(await xt(mn(e)))?.pushManager.getSubscription()?"on":"off"}catch{return"unsupported"}}async function Cr(e,t){let o=Do()?await xt(mn(e)):void 0;!o||await o.pushManager.getSubscription()||await Eo(o,n=>t(dn,n),jr)}async function Sr(e,t,o){t&&await Nn();let n=await(t?Pn:xt)(mn(e));if(!n)return;let s=await n.pushManager.getSubscription();if(s&&(await s.unsubscribe(),await o(dn,{url:s.endpoint}).catch(()=>{})),!t)return void await n.unregister();await Eo(n,r=>o(dn,r),jr).catch(async r=>{throw await n.unregister(),r})}var vt=class extends ${constructor(){super(...arguments);this.post=(o,n)=>x(o,{token:this.context.seat.token,body:n});this.notifying=new J(this,async()=>{let{room:o}=this.context.seat;return await Cr(o,this.post).catch(()=>{}),cn(o)});this.saved=()=>{let o=this.querySelector("[name=passphrase]");if(o?.value)return o.form?.requestSubmit();M(Object.assign(this.context.seat,{linkSaved:!0})),this.dispatchEvent(new Event("saved"))};this.toggle=o=>{let{seat:n,actions:s}=this.context,r=o.target;s.run("notify",()=>Sr(n.room,r.checked,this.post).finally(async()=>{r.checked=await cn(n.room)==="on",this.notifying.reload()}))}}render(){let{seat:o,room:n}=this.context,s=Re(o,le().origin),r=i`<p><strong>This is not the link for guests.</strong> It gets you back in from any phone or browser.
      Send it only to yourself: whoever has it can answer as you.</p>
      <div class="stack tight copyable"><label>Your own link<input readonly .value=${s} /></label>
        <div class="actions"><button type="button" @click=${ft}>Copy my secret link</button></div></div>
      ${et(s)}`;if(n.phase==="ended")return N("Your own link",r);let l=T(n),m=i`${r}${l?i`<dd-room-passphrase .token=${o.token}></dd-room-passphrase>`:a}`,d=i`<div class="actions"><button @click=${this.saved}>I have saved it</button></div>`,c=l?"Your own link and passphrase":"Your own link",p=i`Keep your own link ${L("Not saved yet","warn")}`;return i`<div class="stack">
      ${o.linkSaved||!l?N(c,m):N(p,i`${m}${d}`)}
      ${this.renderSwitch()}
      <dd-seat-clients .seat=${o}></dd-seat-clients></div>`}renderSwitch(){let{actions:o}=this.context,{value:n="unsupported"}=this.notifying;return n==="unsupported"?a:i`<div class="card card-body"><label class="choice">
        <input type="checkbox" role="switch" .checked=${n==="on"} ?disabled=${n==="denied"||o.busy("notify")} @change=${this.toggle} />Notify me when it is my turn</label>
      ${n==="denied"?i`<small class="muted">Allow notifications for this site in your browser's settings first.</small>`:a}${o.error("notify")}</div>`}};u([v({attribute:!1})],vt.prototype,"context",2),vt=u([w("dd-room-return")],vt);var To=e=>yt(e)?`${le().origin}/${new URL(e).hash}`:e,tt=class extends ${constructor(){super(...arguments);this.personal="";this.door=new J(this,()=>this.fetchDoor("/v1/coalition/door"));this.invite=async()=>{let{invitations:o}=await x("/v1/invitations",{token:this.context.seat.token,body:{kind:"member",count:1}});this.personal=o[0]?.link??""};this.replace=async()=>{confirm("Replace the code? The old code and link stop working. Those who have joined stay.")&&(this.door.value=await this.fetchDoor("/v1/room/code",{}))}}async fetchDoor(o,n){let{seat:s}=this.context,r=await x(o,{token:s.token,body:n});return M(Object.assign(s,{code:r.code})),r}render(){let{context:o}=this,n=o.room.upgraded?"the event is over":"there is a plan";return this.door.render(({code:s,link:r})=>i`<div class="stack tight">
      ${gt("Link to the room",To(r),"primary")}${et(To(r))}
      <small class="muted">Anybody with this link or the code <strong class="short-code">${s}</strong> can join,
        until ${n}.</small>
      <details><summary>More ways to invite, and a QR code</summary><div class="stack tight">
        ${Gn(To(r),"QR code of the room's link")}
        ${this.personal?gt("Link for one person",To(this.personal)):a}${o.actions.error("invite")}
        <div class="actions">${_(o,"invite","Make a link for one person",this.invite)}${_(o,"invite","Replace the code",this.replace)}</div></div></details>
    </div>`)}};u([v({attribute:!1})],tt.prototype,"context",2),u([y()],tt.prototype,"personal",2),tt=u([w("dd-room-share")],tt);var Ra={open:"",wanted:"signed up",proposed:"not confirmed",agreed:"",done:"done"};function Oa(e,t){let o=e.needs.find(({id:r})=>r===t.need_id),n=o?.recheck?qt(o):Ra[t.state],s=t.booked?` for ${ye(t.booked)}`:"";return`${We(t)}${s}${n&&` (${n})`}`}function Aa(e,t){let o=[..._t(t).map(s=>Oa(e,s)),Pt(t).toLowerCase()].filter(Boolean),n=lt(e,t).flatMap(s=>{let r=dt(e,s);if(!r?.text||r.draft)return[];let l=t.places.length>1&&t.places.find(({need_id:m})=>m===s.id)?.name;return(l?`${l}: ${r.text}`:r.text).split(`
`)});return[`- ${K(t,ye)}: ${o.join(", ")}`,...n.map(s=>`  ${s}`)]}function pn(e){let t=It(e.overview).map(([s,r,l])=>`${s}${l>r.length?` (${l})`:""}: ${r.join(", ")}`),o=e.overview.guest_note;return[...o?[`${Nt(o)}: ${o.text.replaceAll(`
`,`
  `)}`]:[],...t,"",...e.overview.jobs.flatMap(s=>Aa(e,s))].join(`
`).trimEnd()}var un=({overview:e})=>e.when!==null&&e.state!=="choosing";function Rr(e){let{overview:t}=e;return[e.ended==="cancelled"?`Cancelled: ${t.title}`:t.title,`When: ${we(t,ye)}${te(t)&&!un(e)?" (not confirmed)":""}`,...t.place?[`Where: ${t.place}`]:[],pn(e)].join(`
`)}var Ea=75,Ar=36e5,Da=24*Ar,jo=e=>e.toWellFormed().replace(/[\\;,]/g,"\\$&").replace(/\r\n|[\r\n\u2028\u2029]/g,"\\n").replace(/[^\P{Cc}\t]/gu,"");function Na(e){let t=new TextEncoder,[o,n]=["",0];for(let s of e){let r=t.encode(s).length;n+r>Ea&&([o,n]=[`${o}\r
 `,1]),o+=s,n+=r}return`${o}\r
`}var Co=e=>new Date(e).toISOString().replace(/[-:]|\.\d+/g,"");function _a(e){let t=it(e);if(!e.all_day)return[`DTSTART:${Co(e.start)}`,`DTEND:${Co(t??Date.parse(e.start)+Ar)}`];let o=(n,s=0)=>Co(Date.parse(n.slice(0,10))+s).slice(0,8);return[`DTSTART;VALUE=DATE:${o(e.start)}`,`DTEND;VALUE=DATE:${o(t??e.start,Da)}`]}var Pa=(e,t)=>[...t.zone?[ye(t)]:[],...t.all_day||it(t)?[]:["No end was given, so this entry lasts an hour."],pn(e)].join(`
`),Or=e=>e?"CONFIRMED":"TENTATIVE";function Ia(e){let{title:t,jobs:o,you:n}=e.overview,s=te(e.overview),r=s&&e.when.suggested?{...s,end:s.start}:s,l=o.flatMap(d=>{let c=d.places.find(({seat:f})=>f===n.seat);if(!d.time||!(c||d.everybody))return[];let p=c?c.state==="agreed"||c.state==="done":Ft(e,d);return[{job:d.id,title:d.title,time:d.time,status:Or(p)}]}),m=un(e)&&H(e)?.coming!=="no";return[...r?[{job:"",title:t,time:r,status:Or(m)}]:[],...l]}function hn(e){let t=Ia(e),o=(e.mine.dated??[]).filter(n=>!t.some(({job:s})=>s===n.job));return[...t,...o.map(n=>({...n,status:"CANCELLED"}))]}function Er(e,t,o,n=0){let s=t.ended==="cancelled",{title:r,place:l}=t.overview,m=hn(t).flatMap(({job:c,title:p,time:f,status:g})=>["BEGIN:VEVENT",`UID:${jo(c?`${e}-${c}`:e)}@deliberd`,`DTSTAMP:${Co(o)}`,`SEQUENCE:${t.when.revision+n+(s?1:0)}`,..._a(f),`STATUS:${s?"CANCELLED":g}`,`SUMMARY:${jo(c?`${p} (${r})`:r)}`,...l?[`LOCATION:${jo(l)}`]:[],`DESCRIPTION:${jo(Pa(t,f))}`,"END:VEVENT"]);return m.length===0?void 0:["BEGIN:VCALENDAR","VERSION:2.0","PRODID:-//deliberd//Rooms//EN",...m,"END:VCALENDAR"].map(Na).join("")}var Ma=e=>i`<small class="muted">${e?"Only the dates of your own jobs go into your calendar.":"You have no job with a date, so there is nothing to add to your calendar."}</small>`;function Dr(e){let{room:t,seat:o}=e,n=hn(t).length>0;if(!n&&t.overview.times.length>0&&t.phase!=="ended")return a;let s=Rr(t),r=t.title.match(/[\p{L}\p{M}\p{N}]+/gu)?.join("-")??"plan",l=()=>Er(o.room,t,Date.now(),ks(e))??"";return S("Take it with you",i`<div class="stack tight copyable">
    <textarea class="summary" readonly aria-label="Summary" rows="2" .value=${s}></textarea>
    <div class="actions"><button @click=${ft}>Copy for a chat</button>
      ${n?i`<button @click=${()=>Tt(`${r}.ics`,l(),"text/calendar;charset=utf-8")}>Add to calendar</button>`:a}</div>
    ${Po(t.overview)?Ma(n):a}</div>`)}var Fa=(e,t)=>i`<li>${zt(e,t.seat)}<div class="bubble">
  <div class="row"><strong>${P(e,t.seat)}</strong>${t.by==="agent"?L("Agent","accent"):a}<span class="muted">${Ve(t.at)}</span></div>
  <p class="prose">${C(t.text)}</p></div></li>`,La=({policy:e,explain:t})=>e===bo?yo():O("warn","This was not sent",h(t)),fe=class extends ${constructor(){super(...arguments);this.words="";this.dismissedAdvice="";this.actions=new B(this);this.lastSent="";this.send=this.actions.submit("say",async o=>{let{room:n,seat:s}=this.context;this.stopped=this.suggestion=void 0,this.lastSent=q(500,"The message",this.words.trim());let r={text:this.lastSent,via:this.via,share:o.has("share")||void 0};this.stopped=(await x("/v1/room/say",{token:s.token,body:r})).stopped,!this.stopped&&([this.words,this.via]=["",void 0],n.model&&Oe(n)&&this.suggest(this.lastSent))});this.take=({detail:o})=>{[this.words,this.via]=[o.words,o.via],this.querySelector("[name=text]")?.focus()}}updated(){let[o,n]=[this.querySelector(".talk"),this.context.room.talk.at(-1)?.id];o&&this.lastShown!==n&&(o.scrollTop=o.scrollHeight),this.lastShown=n}async suggest(o){let n=await x("/v1/room/suggest",{token:this.context.seat.token,body:{text:o}}).catch(()=>{});o===this.lastSent&&(this.suggestion=n?.suggestion)}render(){let{room:o}=this.context,n=o.talk.filter(s=>!s.automatic);return o.phase==="ended"&&n.length===0?a:S("Chat",i`
      ${n.length>0?i`<div class="talk" role="log" aria-label="Messages" tabindex="0"><ul>${n.map(s=>Fa(o,s))}</ul></div>`:a}
      ${o.phase==="ended"?a:this.renderForm(o)}`,o.phase==="ended"?void 0:i`<span class="muted">Messages never change the plan</span>`)}renderForm(o){let n=this.actions.busy("say");return i`<form class="stack tight" @submit=${this.send}>
      <div class="link-field"><label>Message to the room
        <input name="text" required autocomplete="off" ?readonly=${n} .value=${U(this.words)} @input=${s=>this.words=s.target.value} /></label>
        <button ?disabled=${n}>Send</button></div>
      <div class="actions"><dd-room-reader .token=${this.context.seat.token} .voice=${o.voice} .photo=${o.photo} @reading=${this.take}></dd-room-reader></div>
      ${this.stopped?La(this.stopped):a}${this.actions.error("say")}
      ${this.suggestion?this.renderSuggestion(this.suggestion,"your message"):this.renderAdvice()}
    </form>`}renderAdvice(){let{advice:o}=this.context.room.mine;return!o||JSON.stringify(o)===this.dismissedAdvice?a:this.renderSuggestion(o,"the room's talk")}renderSuggestion(o,n){let{context:s}=this,r=()=>{this.suggestion=void 0,this.dismissedAdvice=JSON.stringify(o)},l=async()=>{o.want==="times"?s.show(T(s.room)?"changes":"answers"):await k(s,"/v1/room/job",{need_id:o.need_id,want:o.want}),r()},m=o.want==="times"?"change your times":i`${o.want==="take"?"take":"turn down"} “${C(Bt(s.room,o.need_id))}”`;return O("accent",i`Do you want to ${m}?`,i`<div class="stack tight">An AI model guessed this from ${n}. Nothing has changed yet.
      <div class="actions">${_(s,"suggestion","Yes, change it",l)}<button type="button" @click=${r}>No, just chatting</button></div>
      ${s.actions.error("suggestion")}</div>`)}};u([v({attribute:!1})],fe.prototype,"context",2),u([y()],fe.prototype,"words",2),u([y()],fe.prototype,"stopped",2),u([y()],fe.prototype,"suggestion",2),u([y()],fe.prototype,"dismissedAdvice",2),fe=u([w("dd-room-talk")],fe);var fn=matchMedia("(max-width: 50rem)"),Ie=class extends ${constructor(){super(...arguments);this.panel="";this.companyWanted=!1;this.feed=new vo(this,()=>this.seat.token);this.actions=new B(this);this.settle=new Fn(this);this.redraw=()=>this.requestUpdate()}connectedCallback(){super.connectedCallback(),this.unwatch=$n(this.redraw),fn.addEventListener("change",this.redraw)}disconnectedCallback(){super.disconnectedCallback(),this.unwatch?.(),fn.removeEventListener("change",this.redraw)}willUpdate(){this.settle.watch(xs(this.feed.state?.room))}updated(o){let n=this.feed.state?.room;if(!n?.overview)return;let s={goal:n.title,name:ke(n)?.label};(this.seat.goal!==s.goal||this.seat.name!==s.name)&&M(Object.assign(this.seat,s)),Ln(this,ln(n)?`Your turn: ${n.title}`:n.title),o.has("panel")&&this.updateComplete.then(()=>this.querySelector("[data-panel]")?.focus())}render(){let{seat:o,actions:n,panel:s,feed:{state:r,error:l}}=this,m=c=>{(c||this.panel===s)&&(this.panel=c)},d=ee(C(o.goal??"Room"));return de(l)===401||r&&!r.room?i`${d}${O("warn","This link no longer opens the room","You have left or were removed, the organizer has made you a new link, or the room ended a while ago. Ask the organizer.")}${Xo(o)}`:r?.room&&!r.room.overview?i`${d}${O("warn","This server has an older version of the room",i`<a href=${Re(o,le().origin)}>Open the room at that server</a>, or reload the page.`)}`:r?.room?this.renderRoom({room:r.room,state:r,seat:o,actions:n,panel:s,show:m,armed:this.settle.armed,door:fn.matches?"compact":"wide"}):i`${d}${l?En(l):a}${An("Opening the room\u2026")}`}renderRoom(o){let{room:n}=o,r=T(n)&&(n.upgraded||Zn(o))?i`<dd-room-share .context=${o}></dd-room-share>`:void 0,l=n.begin.can&&(n.open_ended||n.begin.open_seats>0),m=i`<dd-room-return .context=${o} @saved=${this.redraw}></dd-room-return>`,d=T(n)&&!this.seat.linkSaved&&n.begin.can,c=T(n)&&ue(n)&&n.seats.every(({you:g,state:R})=>g||R==="open"),p=c&&!this.companyWanted,f=i`
      ${c?i`<button aria-expanded=${!p}
        @click=${()=>this.companyWanted=p}>People and chat</button>`:a}
      <dd-room-people ?hidden=${p} .context=${o}></dd-room-people>
      <dd-room-talk ?hidden=${p} .context=${o}></dd-room-talk>`;return i`${ee(C(n.title),i`You are ${P(n,n.mine.seat)}`)}${Tr(n)}${this.renderConnection()}
      <div class="room-columns">
        <div class="stack">
          ${r&&l?S("Invite the others",r):a}${d?m:a}
          ${Hs(o)}${Vs(o)}${kr(o)}${Zs(o)}
          ${he(o)?i`<dd-room-answer .context=${o}></dd-room-answer>`:a}
          ${js(o)}${mr(o)}
          ${xr(o)}${dr(o)}${he(o)?a:Dr(o)}
        </div>
        <div class="stack">
          ${T(n)&&!d?m:a}
          ${f}
          ${T(n)?a:m}
          ${Us(o)}${Ls(o)}${Is(o)}
          ${r&&!l?N("Invite somebody else",r):a}${Ms(o,[...this.feed.surfaces.values()])}${Ws(o)}
        </div>
      </div>`}renderConnection(){let{online:o,origin:n}=le();return!o||this.feed.error?O("warn","Reconnecting","The room may be out of date. Nothing that you have sent is lost."):n===wn?a:i`<p class="muted moved">The page has moved to another server. If a reload fails, <a href=${Re(this.seat,n)}>open the room at ${new URL(n).host}</a>.</p>`}};u([v({attribute:!1})],Ie.prototype,"seat",2),u([y()],Ie.prototype,"panel",2),u([y()],Ie.prototype,"companyWanted",2),Ie=u([w("dd-room")],Ie);var gn=Me`
.rooms {
  .job-fields { display: grid; grid-template-columns: minmax(0, 1fr) 8rem; gap: 0.5rem; align-items: end; }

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
`;var Nr=Me`
.rooms {
  max-width: 70rem; padding-bottom: 3rem;
  dd-room-join { justify-self: center; width: 100%; max-width: 32rem; }
  dd-room-talk:not(:has(*)) { display: none; }
  .room-columns { display: grid; grid-template-columns: minmax(0, 1fr) 23rem; gap: 1rem; align-items: start; }
  dd-room-start:has(dd-room-time-picker) + .stack { display: none; }
  .notice p + p { margin-top: 0.5rem; }
  .card { overflow-wrap: anywhere; }
  small.muted { font-size: 0.8125rem; }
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

  .short-code { color: var(--text); white-space: nowrap; user-select: all; }
  .question + .question { padding-top: 0.85rem; border-top: 1px solid var(--line); }
  .question > legend { float: left; margin: 0; }
  .question > legend, .question h3, .inset > h3 { color: var(--text); font-size: 0.95rem; font-weight: 600; }
  .wish { display: flex; flex-wrap: wrap; justify-content: space-between; gap: 0.2rem 0.75rem; }
  .wish > legend { float: left; margin: 0; }
  .wish > :is(small, .choices) { flex-basis: 100%; }
  .sign-up { display: grid; grid-template-columns: minmax(0, 1fr) auto; gap: 0 0.75rem; }
  .sign-up > legend { float: left; margin: 0; }
  .sign-up > div { grid-column: 1; }
  .sign-up > .choices { grid-area: 1 / 2 / 3; align-self: center; }
  .companions { display: flex; align-items: center; justify-content: space-between; select { width: auto; } }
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
    &, dd-room, .room-columns, :is(.room-columns, dd-room-return) > .stack { gap: 0.5rem; }
    .room-columns { grid-template-columns: minmax(0, 1fr); }
    .card > header { padding: 0.5rem 0.75rem; }
    .card-body { gap: 0.6rem; padding: 0.6rem 0.75rem; }
    .fold > summary { padding-inline: 0.75rem; }
  }
}
`;document.adoptedStyleSheets.push(...[Lo,Nr].flatMap(({styleSheet:e})=>e??[]));gn.styleSheet&&document.adoptedStyleSheets.push(gn.styleSheet);Promise.allSettled([kn(),Yn()]);var Kv=()=>i`<dd-room-lobby></dd-room-lobby>`,Qv=e=>i`<dd-room-join .code=${e}></dd-room-join>`,_r=e=>x("/v1/rooms",{token:e}).then(()=>"none",de);async function Ba(e){let t=rt(e.room,e.participant);return t?t.token!==e.token&&await _r(t.token)===401&&await _r(e.token)==="none"?M({...t,token:e.token}):t:M(e)}async function Zv(e,t,o){let[n,s]=[o.get("token"),o.get("host")],r=n&&s?await Ba({room:e,participant:t,token:n,hostKey:s,linkSaved:!0}):rt(e,t);return r&&n&&z(V(r),!0),r?i`<dd-room .seat=${r}></dd-room>`:o.has("twice")?i`${ee("Get back in")}${Ao("key","Your second place is free again",i`<p>Use the browser in which you first joined, or open “Your own link” if you saved it there.</p><p>If you have neither, ask the organizer to make you a new link, under People.</p>`)}`:i`${ee("Room")}${Yt(se().filter(l=>l.room===e))}${Ao("key","This address works only in the browser that joined",i`<p>${Ut}</p><p>New here? Ask for the room's link or code, and <a href="#/rooms">join with it</a>.</p>`)}`}export{Qv as joinPage,Kv as lobbyPage,Zv as roomPage};
