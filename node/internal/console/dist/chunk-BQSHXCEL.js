import{a as Un}from"./chunk-ICAHFONQ.js";import{a as In}from"./chunk-HY56QKAW.js";import{d as Ao,f as On,g as En,h as xt,i as Dn}from"./chunk-GM2VPQSK.js";import{A as be,B as Jn,C as E,D as Be,E as G,F as Hn,G as qn,H as re,I as Oo,J as Rt,K as At,L as Ot,a as Mn,b as Fn,c as le,d as Ct,e as x,f as Ln,g as jt,h as rt,i as se,j as I,k as St,l as Fe,m as V,o as Le,u as B,v,w as H,x as Se,y as Bn,z as it}from"./chunk-4YWAIIS3.js";import{a as kt,b as Pn}from"./chunk-CHLR3SY2.js";import{b as Ro}from"./chunk-QHCPOVXZ.js";import{a as xn,b as Tn}from"./chunk-QIAHEMHE.js";import{a as J}from"./chunk-7LTOMD5K.js";import{B as jo,b as M,da as z,f as vn,g as ve,h as bn,j as bt,k as yn,n as yt,r as wn,s as wt,u as $n,v as Co,w as kn}from"./chunk-GAYNIJRV.js";import{a as Me}from"./chunk-PUV56M67.js";import{a as Wn,b as zn}from"./chunk-VNJXQLO4.js";import{a as O}from"./chunk-VSZTZLZN.js";import{a as An}from"./chunk-V32FL5F2.js";import{b as Tt}from"./chunk-NXQYB637.js";import{b as fn,c as gn,k as U}from"./chunk-6EMLPBHQ.js";import{a as $t,c as F,d as nt,g as Cn,h as st,k as Nn,l as _n}from"./chunk-RJL5H7DZ.js";import{A as $,a as u,b as Ie,c as i,e as hn,f as a,h as w,i as g,j as b,k as W,n as h,o as C,p as j,q as ee,r as S,u as L,v as jn,w as So,x as Sn,y as R,z as Rn}from"./chunk-RXPSTJXB.js";var Or=matchMedia("(prefers-reduced-motion: reduce)"),Eo=class extends gn{render(t){return this.shown=t,hn}update({element:t},[o]){return this.shown!==void 0&&this.shown!==o&&!Or.matches&&t.animate({boxShadow:["0 0 0 0 currentcolor","0 0 0 0.6rem transparent"]},900),this.render(o)}},Et=fn(Eo);var Dt={yes:"Yes",if_need_be:"If need be",no:"No"},te=({when:e,times:t})=>e??(t.length===1?t[0]:void 0),Je=({times:e,jobs:t})=>[...e,...t.map(({time:o})=>o)].find(o=>o?.zone)?.zone,Do=({times:e,jobs:t})=>e.length===0&&t.some(({time:o})=>o),K=({title:e,time:t},o=E)=>t?`${e} (${o(t)})`:e;function ye(e,t=E){let o=te(e);return o?t(o):Do(e)?"On the dates of the jobs":e.times.length===0?"No fixed time":"Time not chosen yet"}var Nt=({outdated:e})=>`Note from the invitation${e?", before the date changed":""}`,He=e=>e.places.filter(({state:t})=>t==="open"),_t=e=>e.places.filter(({state:t})=>t!=="open"),qe=(e,t)=>e.places.some(({seat:o,state:n})=>o===t&&n!=="done"),We=e=>e.name||"Somebody else";function Pt(e){if(e.everybody)return"Everybody";let t=He(e).length;return t===0?"":e.places.length===1?"Nobody yet":`${t} of ${e.places.length} places free`}var ze=({people:e,you:t})=>e.find(({seat:o})=>o===t.seat),Ue=({limit:e=0,free:t=0})=>t>0?`${t} of ${e} places free`:`Full at ${e}`;function It(e){let t=te(e),o={yes:"Coming",if_need_be:"If need be",waiting:"Waiting list",no:"Cannot come",unknown:t?"Answered privately":"People",silent:"No answer yet"},n=({waiting:r,coming:l,times:m,answered:d})=>r?"waiting":l||t&&m[t.id]||(d?"unknown":"silent"),s=e.people.toSorted((r,l)=>(r.waiting??0)-(l.waiting??0));return Object.entries(o).flatMap(([r,l])=>{let m=s.filter(p=>n(p)===r),d=m.map(({name:p,brings:f})=>f?`${p} +${f}`:p),c=m.reduce((p,{brings:f=0})=>p+1+f,0);return c>0?[[l,d,c]]:[]})}var we=(e,t)=>e.seats.find(o=>o.seat===t),$e=e=>we(e,e.mine.seat),ie=(e,t)=>we(e,t)?.label||(t==="host"?"The room":"A guest"),Mt=e=>e.seats.find(({owner:t})=>t)?.label??"the organizer",at=e=>e.seats.filter(({state:t,removed:o})=>!["open","left"].includes(t)&&!o),No=e=>at(e).filter(({kind:t,state:o})=>["person","agent"].includes(t)&&o!=="late"),q=({overview:e})=>ze(e),Ft=(e,t)=>t.everybody===!0&&q(e)?.coming!=="no",Re=e=>e.phase!=="ended"&&No(e).some(({you:t})=>t),me=e=>Re(e)||e.phase!=="ended"&&!!q(e),T=e=>e.phase!=="ended"&&$e(e)?.owner===!0,ae=e=>e.needs.filter(({status:t})=>t!=="replaced"),Lt=(e,t)=>e.needs.find(({id:o})=>o===t)?.title??"Another job";function Bt(e,t){let o=e.overview.jobs.find(({places:n})=>n.some(({need_id:s})=>s===t));return o?K(o):Lt(e,t)}var Jt=(e,t)=>we(e,t.assignee)?.kind==="helper",lt=(e,t)=>t.places.flatMap(({need_id:o})=>e.needs.find(({id:n})=>n===o)??[]),Ye=(e,t)=>e.mine.asks.filter(({kind:o,subject:n})=>o==="plan"&&t.parts.includes(n)),_o=e=>e.phase==="gather"&&e.begin.can?e.begin.open_seats:e.seats.filter(({state:t})=>t==="open").length,Ae=e=>e.plans.filter(t=>e.phase==="decide"||Ye(e,t).length>0),Po=(e,t)=>t?.jobs.find(({need_id:o})=>o===e.id)?.seat||e.assignee,mt=(e,t)=>e.results.findLast(o=>o.need_id===t.id&&!o.replaced_by),Ht=e=>`${e.status==="done"?"done":"note written"} for the earlier date, not checked yet`,qt=e=>e.phase==="ended"||!["set","none"].includes(e.when.state)?[]:ae(e).filter(({recheck:t,assignee:o,status:n})=>t&&o===e.mine.seat&&["committed","done"].includes(n)),Wt=e=>e.slots.map(t=>e.when.suggested?{...t,end:void 0}:t);var ke=(e,t,o)=>i`<div class="turn">${S(e,t,o)}</div>`,N=(e,t)=>i`<details class="card fold"><summary>${e}</summary><div class="card-body">${t}</div></details>`,P=(e,t)=>h(ie(e,t)),Yn=(e,t)=>h(nt(t.map(o=>ie(e,o))));function Vn(e){let t=e.vocabulary?.need??"job";return h(st(typeof t!="string"?t.other:/\s.*\s|s$/.test(t)?t:`${t}s`))}var Gn=e=>Cn(e*6e4),Ve=e=>Date.parse(e)?Nn(Date.parse(e)):a,Er={done:"good",seated:"good",confirmed:"good",held:"accent",tested:"warn",failed:"bad",error:"bad"},oe=(e,t=Er[e]??"neutral")=>i`<span class="badge ${t}" ${Et(e)}>${h(st(e))}</span>`;function zt(e,t){let o=e.seats.findIndex(s=>s.seat===t),n=t?/[\p{L}\p{N}]/u.exec(ie(e,t))?.[0].toUpperCase()??"?":"";return i`<span class="face ${t?["accent","good","warn","bad"][o%4]??"neutral":"neutral vacant"}" aria-hidden="true" data-initial=${n}></span>`}var k=({seat:e},t,o={})=>Ln(t,e.token,o),_=({actions:e},t,o,n,{style:s="",about:r,disabled:l}={})=>i`<button type="button" class=${s} aria-description=${r||a} ?disabled=${l||e.busy(t)} @click=${()=>{e.run(t,n)}}>${o}</button>`,Y=(e,t,o,n,s,r)=>_(e,t,o,()=>k(e,n,s).then(()=>e.show("")),r),A=(e,t,o,{style:n="",about:s}={})=>i`<button type="button" class=${n} aria-description=${s||a} aria-expanded=${t?e.panel===t:a}
    @click=${()=>e.show(e.panel===t?"":t)}>${o}</button>`;function Q(e,t,o,n){let{actions:s,panel:r}=e,l=`panel ${r}`,m=s.submit(l,async(d,c)=>{await n(d,c),e.show("")});return i`<form class="stack tight" aria-label=${t} tabindex="-1" data-panel @submit=${m}>
    ${o}${s.error(l)}
    <div class="actions"><button class="primary" ?disabled=${s.busy(l)}>${t}</button>
      ${A(e,"","Cancel")}</div></form>`}var Io=Ie`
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
`;var Dr={yes:["good","\u2713"],if_need_be:["warn","(\u2713)"],no:["bad","\u2715"]},Nr=({you:e},t,o)=>(t.seat===e.seat?e:t).times[o.id];function _r(e,t){let o=e.people.map(r=>Nr(e,r,t)),n=o.filter(r=>r==="yes").length,s=o.filter(r=>r==="if_need_be").length;return{time:t,answers:o,yes:n,maybe:s,rank:(n+s)*(o.length+1)+n}}function Pr(e){let[t,o]=e?Dr[e]:["neutral","?"];return i`<td><span class="vote ${t}" data-sign=${o} aria-hidden="true"></span>
    <span class="sr-only">${e?Dt[e]:"Not known"}</span></td>`}function Mo(e,t){let{people:o,times:n}=e;if(n.length===0)return a;let s=n.map(d=>_r(e,d)),r=Math.max(...s.map(({rank:d})=>d)),l=s.some(({rank:d})=>d<r),m=({time:d,answers:c,yes:p,maybe:f,rank:y})=>i`<tr>
    <th scope="row"><div><span>${E(d)}
      <small>${p} yes${f>0?`, ${f} if need be`:""}
        ${l&&y===r?i`<span class="badge good">Best</span>`:a}</small></span>
      ${t?.(d)}</div></th>
    ${c.map(Pr)}</tr>`;return i`<div class="poll" role="group" aria-label="Who can come when" tabindex="0"><table>
      <thead class=${o.length>3?"crowded":""}><tr><th scope="col">Time</th>
        ${o.map(({name:d})=>i`<th scope="col"><span title=${C(d)}>${h(d)}</span></th>`)}
      </tr></thead>
      <tbody>${O(s,({time:d})=>d.id,m)}</tbody></table></div>
    <small class="muted" aria-hidden="true">✓ yes · (✓) if need be · ✕ no · ? not known</small>`}var Ir={open:a,wanted:i`<small>signed up</small>`,proposed:i`<small>proposed</small>`,agreed:i`<span class="good toned" title="Confirmed">${W("check")}<span class="sr-only">Confirmed</span></span>`,done:L("Done","good")};function Mr(e,t,o){let n=o?.state===e.state&&!e.booked,s=i`${h(We(e))}${e.seat&&e.seat===t?" (you)":""}`;return i`<span class="taken"><span><span class="holder">${s}</span>${n?",":""}</span>
    ${n?a:Ir[e.state]}
    ${e.booked?i`<small>for ${E(e.booked)}</small>`:a}</span>`}function Fo(e,t){let o=_t(e),n=t===void 0?[]:o.map((r,l)=>Mr(r,t,o[l+1])),s=Pt(e)||n.length===0&&"Taken";return i`${e.time?i`<div class="muted">${E(e.time)}</div>`:a}
    <div class="holders">${n}${s?i`<span class="muted">${n.length>0?"\xB7 ":""}${s}</span>`:a}</div>`}function dt(e,t,o){return e.length===0?a:i`<ul class="job-list" aria-label="Who does what">${O(e,({id:s})=>s,s=>i`<li aria-label=${C(s.title)}>
    <div><div class="job"><strong>${j(s.title)}</strong></div>${Fo(s,t)}</div>
    ${o?.(s)}</li>`)}</ul>`}function Lo(e){let t=te(e),o=t&&Jn(t);return i`<div class="event">
    <p class="when">${W("clock")}
      <span>${ye(e,be)}${o?i` <small>${o}</small>`:a}</span></p>
    ${e.place?i`<p class="where">${W("pin")}${j(e.place)}</p>`:a}</div>`}var Bo=e=>e&&i`<div class="inset" role="note">
  <small class="muted">${Nt(e)}</small><p class="prose">${j(e.text)}</p></div>`,Fr=e=>i`<div class="attendance">
  ${It(e).map(([t,o,n])=>i`<p>
    <span class="muted">${t}${n>Math.min(3,o.length)?` (${n})`:""}:</span>
    ${o.map((s,r)=>[r>0?", ":"",h(s)])}</p>`)}
  ${e.limit?i`<p class="muted">${Ue(e)}</p>`:a}</div>`;function Kn(e,t={}){let{jobs:o,notes:n,state:s,you:r}=e,l=i`${Lo(e)}${t.belowTime}${Bo(e.guest_note)}
    ${t.jobs??dt(o,r.seat,t.afterJob)}
    ${n.map(m=>i`<p class="plan-note">${j(m)}</p>`)}
    ${Fr(e)}${t.footer}`;return S("The plan",l,s==="deciding"?L("Not agreed yet","warn"):void 0)}var Qn="/v1/room/passphrase",ct=class extends ${constructor(){super(...arguments);this.token="";this.actions=new B(this);this.stored=new J(this,()=>x(Qn,{token:this.token}));this.save=this.actions.submit("store",async(o,n)=>{await this.store(v(o,"passphrase")),n.reset()})}async store(o){await x(Qn,{token:this.token,body:{passphrase:o}}),this.stored.reload()}render(){let o=this.stored.value?.set,n=this.actions.busy("store");return i`<form class="stack tight" @submit=${this.save}>
      ${o?R("good","Your passphrase is set","In any browser, open the link that you send to guests, and choose \u201CI am the organizer\u201D."):a}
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
    </form>`}};u([g({attribute:!1})],ct.prototype,"token",2),ct=u([w("dd-room-passphrase")],ct);var pt=class extends ${constructor(){super(...arguments);this.code="";this.actions=new B(this);this.restore=this.actions.submit("restore",async o=>{let n={code:this.code,passphrase:v(o,"passphrase")},s=Fe(await x("/v1/door/owner",{body:n})),r=rt(s.room,s.participant);z(V(I({...s,...r,token:s.token,code:this.code,linkSaved:!0})),!0)})}render(){return N("I am the organizer",i`<form class="stack" @submit=${this.restore}>
      <label>Passphrase<input name="passphrase" type="password" required autocomplete="off" />
        <small>The one that you chose for this room.</small></label>
      ${this.actions.error("restore")}
      <div class="actions"><button ?disabled=${this.actions.busy("restore")}>Open my room</button></div>
    </form>`)}};u([g()],pt.prototype,"code",2),pt=u([w("dd-room-organizer")],pt);var Lr=16,Zn=(e="")=>e.replace(/[\s-]/g,"").toUpperCase(),Ut="Joined before? Open your own link, or use the browser in which you joined. If you have neither, the organizer can make you a new link.",Yt=e=>e.map(t=>S(j(t.goal??"Your room"),i`<a class="button primary" href="#${V(t)}"><span>Continue${t.name?i` as ${h(t.name)}`:a}</span></a>`));function Xn(e){let{slots:t,when:o,place:n,job_list:s=[]}=e,r=o||t.length<2?[]:t.map(l=>i`<li>${E(l)}</li>`);return i`${Lo({when:o,place:n,times:t,jobs:s})}
    ${r.length>0?i`<ul class="bullets" aria-label="Times to choose from">${r}</ul>`:a}
    ${dt(s)}${Bo(e.guest_note)}`}function es({coming:e,filled:t,seats:o,open_ended:n,limit:s,free:r}){if(s)return i`<span class="muted">${r?Ue({limit:s,free:r}):"Waiting list only"}</span>`;let l=n||t>=o?`${t} joined`:`${t} of ${o} joined`;return i`<span class="muted">${e>0?`${e} coming`:l}</span>`}var ut=class extends ${constructor(){super(...arguments);this.code="";this.actions=new B(this);this.door=new J(this,async()=>this.code.length>Lr?null:x(`/v1/door/${encodeURIComponent(this.code)}`));this.key=Mn();this.ownView=new J(this,async()=>{let o=se().find(n=>this.joinedHere(n))?.token;return o?x("/v1/room/overview",{token:o}):null})}joinedHere(o){return Zn(o.code)===Zn(this.code)}async join(o,n){let s=v(n,"name"),r=o?{code:this.code,role:v(n,"role")||o.roles[0]?.id,display_name:s}:{invitation:this.code,display_name:s},l=await x(o?"/v1/door/join":"/v1/invitations/accept",{body:r,key:this.key});z(V(I({...Fe(l),goal:o?.title,name:s,typedName:s,code:this.code})),!0)}render(){let{value:o,error:n}=this.door,s=se().filter(p=>p.room===o?.coalition_id||this.joinedHere(p)),r=le(n)===404||le(this.actions.failure("join"))===404||o?.open===!1,l=this.door.render(p=>this.renderForm(p)),m=o?i`<dd-room-organizer .code=${this.code}></dd-room-organizer>`:a,d=i`${m}<p><a href="#/rooms">Use another code, or start a room</a></p>`,c=o?S("The event",Xn(o),es(o)):a;if(s.length>0){let p=r||o===void 0?a:N("Join as somebody else",l),f=this.ownView.value,y=f?.state==="ended"?R("warn",f.headline,"You can still read the room."):a;return i`${ee("Welcome back")}${y}${Yt(s)}${c}${p}${d}`}if(r){let p=o?"The event is over, or the room takes no more people.":"The event was cancelled or is over, or the code is wrong or was replaced. Ask the organizer before you go.";return i`${ee(o?j(o.title):"Join a room")}${c}
        ${R("warn","Nobody new can join with this link",i`<p>${p}</p><p>${Ut}</p>`)}
        ${Yt(se())}${d}`}return i`${ee(o?j(o.title):"Join a room","You need no account.")}
      ${S("You are invited",i`${o?Xn(o):a}${l}`,o?es(o):void 0)}
      <p class="muted">${Ut}</p>${d}`}renderForm(o){let n=this.actions.busy("join");return i`<form class="stack" @submit=${this.actions.submit("join",s=>this.join(o,s))}>
      <label>Your name<input name="name" required maxlength="40" autocomplete="given-name" /></label>
      ${o&&o.roles.length>1?i`<label>Your role<select name="role">${o.roles.map(s=>i`<option value=${s.id}>${C(s.label)}</option>`)}</select></label>`:a}
      ${this.actions.error("join")}
      <button class="primary" ?disabled=${n}>${n?"Joining\u2026":"Join the room"}</button>
      <p class="muted">Next you say whether you can come. Whoever runs this server holds your key, and could sign for you
        or read your private answers. Those are erased when the room ends. Your name and messages are kept longer.</p>
    </form>`}};u([g()],ut.prototype,"code",2),ut=u([w("dd-room-join")],ut);function Z(e){let t=e?qn(e):{day:"",hour:"",allDay:!1,lastDay:"",lastHour:""},o={...t,lastDay:t.day,ends:!0};return Oo(t.day,t.lastDay)===1&&Rt(o)?o:{...t,ends:t.lastDay!==""}}var Vt=([e,...t])=>e&&t.every(({day:o})=>o===e.day)?e.day:"";function Oe(e,t){let o=Math.max(0,Oo(e.day,e.lastDay)||0);return{...e,day:t,lastDay:e.ends?re(t,o):""}}function Gt(e,t,o=a){let n=m=>m.target,s=(m,d,c)=>{let p=d==="date"&&(c==="lastDay"||!e.ends)?G():a,f=D=>t(c==="day"?Oe(e,D):{...e,[c]:D}),y=c==="lastDay"&&Rt(e)?re(e.day,1):e[c];return d==="time"&&e.allDay?a:i`<label>${m}
      <input type=${d} required min=${p} .value=${U(y)}
        @input=${D=>f(n(D).value)} /></label>`},r=()=>t({...e,ends:!e.ends,lastDay:e.ends?"":e.day,lastHour:""}),l=i`<div class="pair">${s("Last day","date","lastDay")}${s("Ends at","time","lastHour")}</div>`;return i`
    <div class="pair">${s("Day","date","day")}${s("Time","time","hour")}</div>
    ${e.ends?l:a}
    ${Rt(e)?i`<small class="muted">It ends on the next day.</small>`:a}
    <div class="row">
      <label class="choice grow"><input type="checkbox" .checked=${e.allDay}
        @change=${m=>t({...e,allDay:n(m).checked})} />All day</label>
      <button type="button" class="small" @click=${r}>${e.ends?"No end":"Add an end"}</button>
      ${o}
    </div>`}function Br(e){let[t,...o]=e.replaceAll("_"," ").split("/");return o.length===0||t==="Etc"?e:`${o.at(-1)} (${t})`}var Jr=e=>[...new Set([e,Se(),"UTC",...Intl.supportedValuesOf("timeZone")])].map(t=>({zone:t,label:Br(t)})).sort((t,o)=>t.label.localeCompare(o.label)).map(({zone:t,label:o})=>i`<option value=${t} ?selected=${t===e}>${o}</option>`),Ge=e=>i`<label>In the time zone of
  <select name="zone">${kt([e],()=>Jr(Bn(e)??Se()))}</select>
  <small>Choose where it takes place. Guests elsewhere also see their own time.</small></label>`,Kt=e=>e.closest("form")?.querySelector("[name=zone]")?.value;var Hr=500,qr=48,Qt=0,Wr=[1,Qt,...Array.from({length:qr-1},(e,t)=>t+2)],zr=e=>e===Qt?"Everybody":e===1?"1 person":`${e} people`,Zt=i`<small class="muted">A time in a job's name does not go into calendars.
  For a slot or a shift, give the job its own time.</small>`,X=class extends ${constructor(){super(...arguments);this.buttons=a;this.zoneField=a;this.eventDay=()=>"";this.timed=!1;this.name="";this.places=1;this.toggleTime=()=>{let o=this.time?Z(this.time):{...Z(),day:this.eventDay()};this.row=this.row?void 0:o,this.time=void 0}}get value(){let o=H(Hr,"A job's name",this.name.trim());if(!o)throw new Error("A job has no name. Say what needs doing.");let n=this.places===Qt?{everybody:!0}:{places:this.places},s=Kt(this),r=this.row??(s&&this.time&&Z(this.time));return{title:o,...n,time:r?At(r,s):this.time}}willUpdate(o){if(!o.has("job"))return;let n=this.job?.time;this.name=this.job?.title??"",this.places=this.job?.everybody?Qt:this.job?.places||1,this.time=n&&{start:n.start,end:n.end,all_day:n.all_day,zone:n.zone},this.row=void 0,this.timed&&this.toggleTime()}render(){let o=s=>s.target.value,n=s=>i`<option value=${s} .selected=${s===this.places}>${zr(s)}</option>`;return i`<div class="stack tight">
      <div class="job-fields">
        <label>What needs doing
          <input required autocomplete="off" .value=${this.name}
            @input=${s=>this.name=o(s)} /></label>
        <label>Who
          <select @change=${s=>this.places=Number(o(s))}>${Wr.map(n)}</select>
        </label>
      </div>
      ${this.row?[Gt(this.row,s=>this.row=s),this.zoneField]:a}
      ${this.time?i`<strong>${Ot(Z(this.time))}</strong>`:a}
      <div class="row">
        <button type="button" class="small" @click=${this.toggleTime}>
          ${this.row?"No time of its own":this.time?"Change its time":"Give it its own time"}
        </button>
        ${this.buttons}
      </div>
    </div>`}};u([g({attribute:!1,hasChanged:(o,n)=>JSON.stringify(o)!==JSON.stringify(n)})],X.prototype,"job",2),u([g({attribute:!1})],X.prototype,"buttons",2),u([g({attribute:!1})],X.prototype,"zoneField",2),u([g({attribute:!1})],X.prototype,"eventDay",2),u([g({attribute:!1})],X.prototype,"timed",2),u([b()],X.prototype,"name",2),u([b()],X.prototype,"places",2),u([b()],X.prototype,"time",2),u([b()],X.prototype,"row",2),X=u([w("dd-job-editor")],X);var ts=e=>e.split(`
`).map(t=>t.replace(/^\s*[-*•](\s|$)/,"").trim()).filter(Boolean);function os(e){let[,t,o]=/^([2-9]|1[0-2])(?: ?[x×] | (?=\p{L}{3,}$))(.+)$/u.exec(e)??[];return o?{title:o,places:Number(t)}:{title:e}}var xe=class extends ${constructor(){super(...arguments);this.given=[];this.jobs=[];this.typed="";this.eventDay=()=>this.closest("form")?.querySelector("dd-room-time-picker")?.day??"";this.expand=()=>{this.jobs=[...this.jobs,...ts(this.typed).map(os)],this.typed=""};this.addTimed=()=>{this.jobs=[...this.jobs,{title:""}]}}get value(){return[...[...this.querySelectorAll("dd-job-editor")].map(n=>n.value),...ts(this.typed).map(os)]}willUpdate(){this.hasUpdated||(this.jobs=this.given)}render(){let o=s=>i`<button type="button" class="small"
      @click=${()=>this.jobs=this.jobs.filter(r=>r!==s)}>Remove</button>`,n=this.jobs.filter(s=>s!==this.inRota);return i`<div class="stack tight">
      ${O(n,s=>s,(s,r)=>i`<div class="inset" role="group" aria-label="Job ${r+1}">
        <dd-job-editor .job=${s} .timed=${s.title===""} .eventDay=${this.eventDay}
          .buttons=${o(s)}></dd-job-editor></div>`)}
      <div class="actions"><button type="button" @click=${this.addTimed}>Add a job with its own time</button></div>
      ${Zt}
      <label>Jobs to add, one on each line
        <textarea rows="2" .value=${U(this.typed)}
          @input=${s=>this.typed=s.target.value}></textarea>
        <small>“3x salad” is a job for three people. You can also add jobs later.</small></label>
      ${this.typed.trim()?i`<div class="actions">
        <button type="button" @click=${this.expand}>Set who and when for these</button></div>`:a}
    </div>`}};u([g({attribute:!1})],xe.prototype,"given",2),u([g({attribute:!1})],xe.prototype,"inRota",2),u([b()],xe.prototype,"jobs",2),u([b()],xe.prototype,"typed",2),xe=u([w("dd-draft-jobs")],xe);var Ur=365,Xt=e=>`${e.slice(0,8)}01`,eo=(e,t)=>new Date(e).toLocaleDateString(void 0,{...t,timeZone:"UTC"});function Yr(){return new Intl.Locale(new Intl.DateTimeFormat().resolvedOptions().locale).getWeekInfo?.().firstDay??1}var Ee=class extends ${constructor(){super(...arguments);this.chosen=[];this.month=""}willUpdate(){this.month||=Xt(this.chosen.toSorted()[0]??G())}render(){let{month:o}=this,n=re(G(),Ur),s=Xt(re(o,31)),r=(new Date(o).getUTCDay()-Yr()+7)%7,l=Array.from({length:42},(d,c)=>re(o,c-r)),m=d=>{let c=this.chosen.includes(d);return i`<button type="button" class=${Xt(d)===o?"":"outside"}
        aria-label=${eo(d,{dateStyle:"full"})} aria-pressed=${c}
        ?disabled=${!c&&(d<G()||d>n)}
        @click=${()=>this.toggle(d)}>${eo(d,{day:"numeric"})}</button>`};return i`
      <div class="month-head">
        <button type="button" aria-label="Earlier month" ?disabled=${o<=G()}
          @click=${()=>this.month=Xt(re(o,-1))}>‹</button>
        <strong aria-live="polite">${eo(o,{month:"long",year:"numeric"})}</strong>
        <button type="button" aria-label="Later month" ?disabled=${s>n}
          @click=${()=>this.month=s}>›</button>
      </div>
      <div class="month-days">
        ${l.slice(0,7).map(d=>i`<small aria-hidden="true">${eo(d,{weekday:"short"})}</small>`)}
        ${l.map(m)}
      </div>`}};u([g({attribute:!1})],Ee.prototype,"chosen",2),u([g({attribute:!1})],Ee.prototype,"toggle",2),u([b()],Ee.prototype,"month",2),Ee=u([w("dd-room-month")],Ee);function Jo(e){let t=new Map;for(let o of e){let n=Oe(o,G()),s=[n.allDay,n.hour,n.lastDay,n.lastHour].join(),r=new Set([...t.get(s)?.days??[],o.day]);t.set(s,{row:n,days:[...r].filter(Boolean)})}return[...t.values()]}var ss=e=>e.flatMap(t=>t.days.map(o=>({repeat:t,row:Oe(t.row,o)}))).sort((t,o)=>(t.row.day+t.row.hour).localeCompare(o.row.day+o.row.hour)),rs=e=>ss(e).map(({row:t})=>t);function ns(e){try{return Ot(e)}catch{return E({start:e.day,all_day:!0})}}function Vr(e,t,o){let n=r=>r.target,s=r=>t({...e,lastHour:r,ends:r!==""||e.lastDay>e.day});return i`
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
    </div>`}function is(e,t,o){let n=[...new Set(e.flatMap(d=>d.days))],s=(d,c)=>({...d,days:d.days.filter(p=>p!==c)}),r=(d,...c)=>t(e.toSpliced(e.indexOf(d),1,...c)),l=d=>t(e.map(c=>n.includes(d)?s(c,d):{...c,days:[...c.days,d]})),m=()=>t([...e,{row:Oe(Z(),G()),days:n}]);return i`
    <dd-room-month .chosen=${n} .toggle=${l}></dd-room-month>
    ${e.map((d,c)=>i`<div class="stack tight inset" role="group" aria-label="Hours ${c+1}">
      ${Vr(d.row,p=>r(d,{...d,row:o(d.row,p)}),i`
        <button type="button" class="small" ?hidden=${e.length===1}
          @click=${()=>r(d)}>Remove</button>`)}
    </div>`)}
    <div class="actions"><button type="button" @click=${m}>${W("plus")}Add another time on these days</button></div>
    <ul class="picked" aria-label="Picked times">${ss(e).map(({repeat:d,row:c})=>i`<li>
      <span class="grow">${ns(c)}</span>
      <button type="button" class="small quiet" aria-label="Remove ${ns(c)}"
        @click=${()=>r(d,s(d,c.day))}>${W("cross")}</button>
    </li>`)}</ul>`}var to=12,Gr=3,as=e=>`These are ${e} times, and a room takes up to ${to}. Remove some.`,ne=class extends ${constructor(){super(...arguments);this.askHour=!1;this.minutes=0;this.rota=!1;this.otherwise=a;this.rows=[];this.none=!1;this.complete=(o,n)=>{if(!this.minutes||!n.hour||n.hour===o.hour)return n;let s=new Date(Date.parse(`1970-01-01T${n.hour}Z`)+this.minutes*6e4);return{...n,ends:!0,lastDay:n.day,lastHour:s.toISOString().slice(11,16)}};this.add=()=>this.rows=[...this.rows,Oe(this.rows.at(-1)??Z(),"")]}get times(){if(this.none)return[];let o=this.picked;if(o.length===0)throw new Error("Tap at least one day in the calendar.");if(o.length>to)throw new Error(as(o.length));return o.map(n=>At(n,Kt(this)))}get day(){return this.none?"":Vt(this.picked)}get picked(){return this.repeats?rs(this.repeats):this.rows}willUpdate(){if(this.hasUpdated)return;let o=(this.given??[]).map(Z);this.showRows(o.map(n=>({...n,allDay:n.allDay&&(!this.askHour||n.ends)}))),(this.rota||o.length>Gr)&&(this.repeats=Jo(this.rows)),this.none=this.given?.length===0}showRows(o){this.rows=o.length>0?o:[Z()],this.repeats=void 0}render(){let o=n=>this.none=n.target.checked;return i`<div class="stack tight">
      ${this.none?a:i`${this.repeats?this.renderCalendar(this.repeats):this.renderRows()}
        ${this.picked.length>1&&!this.rota?i`<small>This is a poll: one of these times is chosen.</small>`:a}`}
      ${this.rota?a:i`<label class="choice">
        <input type="checkbox" .checked=${this.none} @change=${o} />No fixed time</label>`}
      ${this.none?this.otherwise:a}</div>`}renderCalendar(o){let n=this.picked;return i`${is(o,s=>this.repeats=s,this.complete)}
      ${n.length>to?i`<small class="asked" role="status">${as(n.length)}</small>`:a}
      <div class="actions"><button type="button" @click=${()=>this.showRows(n)}>Edit them one by one</button></div>`}renderRows(){let{rows:o}=this;return i`
      ${o.map((n,s)=>i`<div class="stack tight inset" role="group" aria-label="Option ${s+1}">
        ${Gt(n,r=>this.rows=o.with(s,this.complete(n,r)),i`
          <button type="button" class="small" ?hidden=${o.length===1}
            @click=${()=>this.rows=o.toSpliced(s,1)}>Remove</button>`)}
      </div>`)}
      <div class="actions">
        <button type="button" ?hidden=${o.length>=to} @click=${this.add}>
          ${W("plus")}${this.rota?"Add a date":"Add a time to choose from"}
        </button>
        <button type="button" @click=${()=>this.repeats=Jo(o)}>Pick days in a calendar</button>
      </div>`}};u([g({attribute:!1})],ne.prototype,"given",2),u([g({type:Boolean})],ne.prototype,"askHour",2),u([g({type:Number})],ne.prototype,"minutes",2),u([g({type:Boolean})],ne.prototype,"rota",2),u([g({attribute:!1})],ne.prototype,"otherwise",2),u([b()],ne.prototype,"rows",2),u([b()],ne.prototype,"repeats",2),u([b()],ne.prototype,"none",2),ne=u([w("dd-room-time-picker")],ne);var oo=e=>e.querySelector("dd-room-time-picker")?.times??[];var de=class extends ${constructor(){super(...arguments);this.offersRota=!1;this.otherwise=a}choose(o){this.choice=o;let n=this.closest("form")?.querySelector("dd-draft-jobs");n&&(n.inRota=n.given.find(({title:s})=>o==="rota"&&s===this.series.job))}render(){let o=(n,s)=>i`<label class="choice">
      <input type="radio" name="series" required @change=${()=>this.choose(n)} />${s}</label>`;return i`<div class="stack tight">
      ${R("warn",i`“${h(this.series.span)}” is a series`,h(this.series.notice))}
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
      <dd-room-time-picker rota askHour .given=${n}></dd-room-time-picker>`}};u([g({attribute:!1})],de.prototype,"series",2),u([g({attribute:!1})],de.prototype,"once",2),u([g({type:Boolean})],de.prototype,"offersRota",2),u([g({attribute:!1})],de.prototype,"otherwise",2),u([b()],de.prototype,"choice",2),de=u([w("dd-draft-series")],de);var ht=2e3,qo=60,Wo=200,ls=()=>({draft:{goal:"",title:"",pack:null,roles:[{id:"member",label:"Member",count:2}],needs:[],deadline:re(G(),7),deciders:"all"},missing:["people"],unused:[],suggested:null,jobs:[],place:"",open_ended:!0,series:null});function ms(e,t,o){let n=oo(o),s=Number(v(t,"turnPlaces")),r=t.has("turn")?n.map(d=>({title:v(t,"turn"),places:s,time:d})):[],l=o.querySelector("dd-draft-jobs")?.value,m=e.roles.map((d,c)=>v(t,`role${c}`));if(t.has("limit")&&m.includes(""))throw new Error("Say how many people can come, or untick the limit.");return{...e,goal:H(ht,"The note",v(t,"goal"))||v(t,"title"),title:H(qo,"The title",v(t,"title")),place:H(Wo,"The place",v(t,"place"))||void 0,times:r.length>0?[]:n,roles:e.roles.map((d,c)=>({...d,count:Number(m[c]||d.count)})),open_ended:m.includes("")||void 0,limit:t.has("limit")?m.reduce((d,c)=>d+Number(c),0):void 0,jobs:l&&[...r,...l],deadline:t.has("deadline")?Hn(v(t,"deadline")):""}}var Ho=({missing:e},t,o)=>e.includes(t)?i`<small class="asked">${o}</small>`:a;function Kr(e,t){let{draft:o,missing:n,series:s,minutes:r=0}=e,l=i`<label>Keep the room open until
    <input name="deadline" type="date" required min=${G()} value=${o.deadline.slice(0,10)} /></label>`;if(s)return i`<dd-draft-series .series=${s} .once=${o.times?.[0]} .offersRota=${!t}
      .otherwise=${l}></dd-draft-series>`;let m=n.includes("time");return i`
    ${Ho(e,"time","The day is not clear from your text. When is it?")}
    ${m?a:Ho(e,"hour","At what time? Or tick \u201CAll day\u201D.")}
    <dd-room-time-picker .given=${m?void 0:o.times} .askHour=${n.includes("hour")}
      .minutes=${r} .otherwise=${l}></dd-room-time-picker>`}function Qr({draft:e,missing:t,open_ended:o}){let n=e.roles.length>1,s=t.includes("people")||o,r=Math.max(0,e.roles.findLastIndex(l=>l.count>0));return i`<div class="fields-row">${e.roles.map((l,m)=>{let d=m===r;return i`<label>
      <span>People${n?i`: ${h(l.label)}`:", including you"}${d?" (optional)":""}</span>
      <input name="role${m}" type="number" ?required=${!d} min=${m===0?1:0} max="64"
        value=${s&&m===r?"":l.count} />
      ${d?i`<small>The room waits for this many. Leave it empty if you do not know.</small>`:a}
    </label>`})}</div>`}function Zr({draft:e,jobs:t},o){return o?i`<div><strong>Jobs</strong>
      <ul class="bullets">${e.needs.map(n=>i`<li>${h(n)}</li>`)}</ul></div>`:i`<fieldset class="stack tight"><legend>Who does what (optional)</legend>
    <dd-draft-jobs .given=${t}></dd-draft-jobs></fieldset>`}function ds(e,t){let{draft:o,missing:n,place:s}=e;return i`
    <label>Title${Ho(e,"title","What do you call it, in a few words?")}
      <input name="title" required pattern=".*\\S.*" autocomplete="off"
        value=${n.includes("title")?"":o.title} /></label>
    <fieldset class="stack tight"><legend>When</legend>
      ${Ge()}${Kr(e,t)}</fieldset>
    <label>Place (optional)<input name="place" autocomplete="off" value=${s} />
      <small>Everybody who has the room's link can read it.</small></label>
    <div class="stack tight">${Me(o.pack?.name,Qr(e))}
      <label class="choice">
        <input name="limit" type="checkbox" />No more than this can come</label></div>
    ${Zr(e,t)}
    <label>Note for the guests (optional)<textarea name="goal" rows="2" .value=${o.goal}></textarea></label>`}var Xr="Picnic on Saturday at 1pm for the four of us. We need sandwiches, drinks and a blanket.",ei=e=>e.length===0?R("accent","The form is filled in","Check it: a sentence can be misread."):R("warn","The form is filled in, without these words",i`
    <ul class="bullets" aria-label="Not used">${e.map(t=>i`<li>${h(t)}</li>`)}</ul>
    Enter what matters below, and check the rest.`),Te=class extends ${constructor(){super(...arguments);this.examples=[];this.typed="";this.actions=new B(this)}render(){let o=[...this.typed.trim()].length-ht,n=this.actions.busy("fill"),s=r=>i`<button type="button" class="small example"
      @click=${()=>this.typed=r}>${h(r)}</button>`;return i`<details class="inset"><summary>Shortcut: say it in a sentence</summary>
      <form class="stack tight" @submit=${this.actions.submit("fill",()=>this.fillIn(this.typed.trim()))}>
        <label>What do you want to do together?
          <textarea required rows="3" placeholder=${Xr} .value=${U(this.typed)}
            @input=${r=>this.typed=r.target.value}></textarea>
          <small>It replaces what is in the form.</small></label>
        ${o>0?R("warn",`This is ${F(o,"character")} too long`,"Shorten it."):a}
        ${this.typed?a:this.examples.map(s)}
        ${this.actions.error("fill")}
        <div class="actions"><button ?disabled=${o>0||n}>Fill in the form</button></div>
        ${this.unused&&!n?ei(this.unused):a}
      </form></details>`}};u([g({attribute:!1})],Te.prototype,"fillIn",2),u([g({attribute:!1})],Te.prototype,"unused",2),u([g({attribute:!1})],Te.prototype,"examples",2),u([b()],Te.prototype,"typed",2),Te=u([w("dd-room-sentence")],Te);var ti=()=>jt("/v1/genesis/draft",{body:{goal:""}}).then(()=>"open",e=>{let t=le(e);return t===404?"off":t===401||t===403?"admin":"open"}),cs=(e,{name:t,version:o})=>t===e.pack?.name&&o===e.pack.version,oi=i`<label>Admin token
  <input name="token" type="password" form="new-room" required autocomplete="off" />
  <small>Only the operator may start rooms from here. The token is in <code>admin.token</code>,
    in the node's data directory.</small></label>`,Ke=class extends ${constructor(){super(...arguments);this.proposal=ls();this.readings=0;this.actions=new B(this);this.access=new J(this,ti);this.offer=new J(this,()=>x("/v1/packs"));this.fillIn=async o=>{this.proposal=await this.read(o,this.proposal.draft.pack),this.readings++}}get token(){return this.querySelector("[name=token]")?.value.trim()??""}read(o,n){let s=n?{name:n.name,version:n.version}:void 0,r={goal:o,pack:s,time_zone:Se(),language:navigator.language};return jt("/v1/genesis/draft",{token:this.token,body:r})}async usePack(o){let{draft:{pack:n,roles:s,needs:r},jobs:l,unused:m}=await this.read(this.proposal.draft.goal||"Plan",o);this.proposal={...this.proposal,jobs:l,unused:m,draft:{...this.proposal.draft,pack:n,roles:s,needs:r}}}async start(o,n){let s={draft:o,owner_name:n},r=await jt("/v1/genesis/start",{token:this.token,body:s});z(V(I({...Fe({...r,...r.owner}),goal:o.title,name:n})),!0)}render(){return S("Start a room",this.access.render(o=>o!=="off"?this.offer.render(n=>this.renderForm(o,n)):R("neutral","Starting rooms is off at this node",i`Its operator can set <code>coalition_start</code> to <code>local</code> or <code>admin</code>
          in the node's configuration. You can still join a room.`)))}renderForm(o,{packs:n}){let{proposal:s,actions:r,readings:l}=this,{draft:m}=s,d=n.some(p=>cs(m,p)&&p.needs.length>0),c=r.submit("start",(p,f)=>this.start(ms(m,p,f),v(p,"name")));return i`
      ${o==="admin"?oi:a}
      <dd-room-sentence .fillIn=${this.fillIn} .unused=${l>0?s.unused:void 0}
        .examples=${n.flatMap(p=>p.examples.slice(0,1)).slice(0,3)}></dd-room-sentence>
      <form id="new-room" class="stack" @submit=${c}>
        ${this.renderPacks(s)}${r.error("draft")}
        ${Me(l,ds(s,d))}
        <label>Your name<input name="name" required maxlength="40" autocomplete="given-name" /></label>
        ${r.error("start")}
        <div class="actions"><button class="primary" ?disabled=${r.busy("start")||r.busy("draft")}>
          ${r.busy("start")?"Starting\u2026":"Start the room"}</button></div>
      </form>`}renderPacks({draft:o,suggested:n}){let s=this.offer.value?.packs??[],r=d=>{this.actions.run("draft",()=>this.usePack(d))},l=d=>r(s[d.target.selectedIndex-1]),m=d=>i`<option .selected=${cs(o,d)}>${C(`${d.name} ${d.version}`)}</option>`;return i`
      ${n&&!o.pack?R("accent",i`The template ${h(n.name)} may fit`,i`<div class="row">${h(n.why)}
          <button type="button" class="small" @click=${()=>r(n)}>Use this template</button>
        </div>`):a}
      ${s.length>0?i`<label>Template<select ?disabled=${this.actions.busy("draft")} @change=${l}>
          <option .selected=${!o.pack}>No template</option>${s.map(m)}
        </select><small>A template brings its own roles, jobs, questions and rules.</small></label>`:a}`}};u([b()],Ke.prototype,"proposal",2),u([b()],Ke.prototype,"readings",2),Ke=u([w("dd-room-start")],Ke);function ni(e){e.preventDefault();let t=v(new FormData(e.target),"code");z(`/join/${t.includes("#")?t.replace(/^[^#]*#(\/join\/)?/,""):encodeURIComponent(t)}`)}var si=e=>S("Open to everybody",i`<p><strong>${h(e.goal)}</strong></p>
  <p class="muted">${e.filled} of ${e.seats} joined · ${_n(Date.parse(e.ends_at))}</p>
  ${e.open?i`<a class="button" href="#/join/${encodeURIComponent(e.code)}">Join this room</a>`:i`<p>It takes nobody else. A new room opens when it ends.</p>`}`),ri=e=>e.length===0?a:S("Your rooms",i`<ul class="rows">
  ${e.map(t=>i`<li><a class="grow" href="#${V(t)}">${j(t.goal??"A room")}</a>
    <span class="muted">${h(t.name??"")}</span></li>`)}</ul>`),no=class extends ${constructor(){super(...arguments);this.standing=new J(this,async()=>(await x("/v1/standing")).room);this.timer=0}connectedCallback(){super.connectedCallback(),this.timer=setInterval(this.standing.reload,15e3)}disconnectedCallback(){super.disconnectedCallback(),clearInterval(this.timer)}render(){let o="Share a link, and agree on who does what and when. Nobody needs an account.",n=i`<button class="small"
      @click=${()=>this.querySelector("[name=code]")?.focus()}>I have a code</button>`;return i`${ee("Plan something together",o,n)}
      <div class="room-columns">
        <div class="stack">${ri(se())}<dd-room-start></dd-room-start></div>
        <div class="stack">
          ${this.standing.value?si(this.standing.value):a}
          ${S("Join a room",i`<form class="stack" @submit=${ni}>
            <label>Code or link<input name="code" required pattern=".*\\S.*" autocomplete="off" autocapitalize="characters" spellcheck="false" placeholder="K7QM-2XWP" /></label>
            <div class="actions"><button>Find the room</button></div></form>`)}
        </div>
      </div>`}};no=u([w("dd-room-lobby")],no);var ps=(e,{times:t,jobs:o,brings:n=e.brings})=>({times:{...e.times,...t},jobs:{...e.jobs,...o},brings:n}),so=class{constructor(t,o){this.overview=t;this.taps=o}get times(){let{when:t,times:o,you:n}=this.overview,s=Object.keys({...n.times,...this.taps.times}).some(l=>l!==t?.id),r=t&&n.times[t.id]&&n.next==="answer";return t&&!s&&!r?[t]:o}availability({id:t}){return this.taps.times[t]??this.overview.you.times[t]}get away(){let{when:t,times:o}=this.overview;return o.length>0&&(t?[t]:o).every(n=>this.availability(n)==="no")}get brings(){return this.away?0:this.taps.brings??ze(this.overview)?.brings??0}holds(t){return qe(t,this.overview.you.seat)}givesBack(t){let{you:o}=this.overview,n=t.places.some(({seat:r,state:l})=>r===o.seat&&l==="done"),s=o.jobs[t.id]==="take"&&!n;return(this.holds(t)||s)&&!t.apart&&this.cancels}get cancels(){let{when:t,state:o,you:n}=this.overview,s=l=>!t||l.id===t.id||o==="answering"&&this.availability(l),r=this.overview.times.filter(s);return r.every(l=>this.availability(l)==="no")&&r.some(({id:l})=>n.times[l]!=="no")}isAsked(t){return He(t).length>0||this.holds(t)||t.id in this.taps.jobs}want(t){let o=this.taps.jobs[t.id];if(o)return o;if(this.givesBack(t))return"refuse";let n=this.overview.you.jobs[t.id];return n==="take"||this.holds(t)&&n!=="refuse"?"take":void 0}statement(t){let o=this.overview.you.jobs[t.id],n=this.want(t);return n==="take"?this.isAsked(t)?n:void 0:(o!==void 0||this.holds(t))&&o!=="refuse"?"refuse":void 0}answer(t){let{you:o}=this.overview,n=this.times.filter(({id:r})=>!o.times[r]);if(n.length>0&&!n.some(r=>this.availability(r)))throw new Error("Say whether you can come: choose Yes, If need be or No.");let s=t.flatMap(r=>{let l=this.statement(r);return l?[[r.id,l]]:[]});return{times:Object.fromEntries(this.times.map(r=>[r.id,this.availability(r)??"no"])),jobs:Object.fromEntries(s),only_chosen:!0,brings:this.brings}}};var ii=20,ai=(e,t)=>Object.fromEntries(e.map(({id:o})=>[o,t]));function li(e,t,o,n){let s=r=>i`<label class="choice">
    <input type="radio" name=${e} .checked=${U(r===o)} @click=${()=>n(r)} />${t[r]}
  </label>`;return i`<div class="choices inline">${Object.keys(t).map(s)}</div>`}var zo=(e,t,o,n)=>i`<div>
  <label class="choice"><input type="checkbox" .checked=${o}
    @change=${s=>n(s.target.checked)} />${e}</label>
  <small class="muted">${t}</small></div>`;function us(e,t,o){let{times:n,overview:{you:s,when:r}}=e;if(n.length===0)return a;let l=(f,y)=>t({times:ai(f,y)}),m=({detail:f})=>{let y=[f.answer].flat();for(let D of n)l([D],y.includes(D.id)?"yes":"no")},d=n.some(({id:f})=>s.times[f]),c=f=>i`<fieldset class="wish time">
    <legend>${E(f)}
      ${d&&!s.times[f.id]?L("New","accent"):a}
      ${n.length>1&&f.id===r?.id?L("Chosen","good"):a}</legend>
    ${li(`time ${f.id}`,Dt,e.availability(f),y=>l([f],y))}</fieldset>`,p=n.length===1?i`<h3>Can you come?</h3>`:i`<h3>When can you come?</h3>
    <div class="actions">
      <button type="button" class="small" @click=${()=>l(n,"yes")}>Yes to all</button>
      <button type="button" class="small" @click=${()=>l(n,"no")}>No to all</button>
      <small class="muted">Blank counts as no.</small>
      ${o&&i`<dd-room-reader .token=${o.seat.token} .photo=${o.room.photo} .question=${"times"}
        @reading=${m}></dd-room-reader>`}
    </div>`;return i`<div class="stack tight question">${p}${O(n,({id:f})=>f,c)}</div>`}function mi({overview:e,brings:t}){let{limit:o,free:n=0,times:s}=e;if(!o)return"";if(s.length>0&&!te(e))return`Up to ${o} can come, in the order of their answers.`;let r=ze(e),l=r&&(r.answered||r.owner)&&r.coming!=="no";return`${Ue(e)}.${!l&&t>=n?" You will be on the waiting list.":""}`}function hs(e,t){if(e.away)return a;let o=(s,r)=>i`<option .selected=${r===e.brings}>${r===0?"Just me":`Me and ${r} more`}</option>`;return i`<div class="question">
    <label class="companions">How many are you?
      <select @change=${s=>t({brings:s.target.selectedIndex})}>${Array.from({length:ii+1},o)}</select></label>
    <small class="asked" aria-live="polite">${mi(e)}</small></div>`}function di(e,t,o){let n=r=>o({jobs:{[t.id]:r.target.checked?"take":"refuse"}}),s=i`<div class="choices inline"><label class="choice">
    <input type="checkbox" .checked=${U(e.want(t)==="take")} @change=${n} />I'll do it</label></div>`;return i`<fieldset class="sign-up">
    <legend class="job">${j(t.title)}</legend>
    <div>${Fo(t,e.overview.you.seat)}
      ${t.detail&&t.detail!==t.title?i`<small class="muted">${j(t.detail)}</small>`:a}</div>
    ${e.isAsked(t)?s:a}</fieldset>`}function fs(e,t,o,n){if(o.length===0)return a;let s=O(o,({id:r})=>r,r=>di(t,r,n));if(t.away){let r=o.some(l=>t.holds(l)||l.id in t.taps.jobs);return i`<details ?open=${r}><summary>${r?"Keep a job anyway?":"Help with a job anyway"}</summary>
      <div class="stack tight">${s}</div></details>`}return i`<div class="stack tight question">
    <div><h3>${e}</h3><small class="muted">You get only what you tick. Everybody sees it.</small></div>
    ${s}</div>`}var ro=({state:e},t)=>Object.values(e.events??{}).filter(({type:o})=>o===`coalition.${t}`).sort((o,n)=>o.seq-n.seq);function Uo(e){let t=ro(e,"charter"),o=ro(e,"decide").findLast(({on_behalf_of:n,payload:s})=>n===e.room.mine.seat&&s.consent&&s.subject?.kind==="charter");return{now:t.at(-1)?.payload??{},before:t.slice(0,-1).findLast(({seq:n})=>!o||n<o.seq)?.payload}}var io=(e,t)=>ro(e,"commit").findLast(({payload:o})=>o.task_id===t.id)?.on_behalf_of,gs=(e,t)=>ro(e,"observe").some(({on_behalf_of:o,payload:{content:n=""}})=>o===t.by&&n.includes(`"for":"${t.id}"`)&&n.includes('"status":"discarded"')),vs=({state:e})=>Object.values(e.events??{}).reduce((t,{seq:o})=>Math.max(t,o),0);var bs=e=>JSON.stringify(e?.overview&&[e.mine.asks.map(({interrupt_id:t,message:o,options:n})=>[t,o,n]),e.plans.map(({id:t,jobs:o})=>[t,o]),e.when.slot,e.overview.you.next==="agree"&&e.overview.digest,e.overview.jobs.map(({id:t,title:o})=>[t,o]),e.devices.filter(({owner:t,state:o})=>t===e.mine.seat&&o==="tested").map(({device:t})=>t)])??"";function De(e,t,o,n,s,r){let l=async()=>{for(let m of s)await k(e,n,m);e.show(""),scrollTo(0,0)};return i`${Me(JSON.stringify(s),_(e,t,o,l,{...r,disabled:!e.armed}))}`}var Qe=(e,t,o,n,s,r)=>De(e,t,o,"/v1/agent/answers",n.map(({interrupt_id:l})=>({interrupt_id:l,consent:s,choice:r})),{style:s?"primary":"",about:C(n[0]?.message??"")}),Ze=e=>e.overview.you.signs.find(({kind:t})=>t==="charter");function ao(e){let{room:t}=e,{deciders:o=No(t).map(({seat:p})=>p),rules:n=[],deadline:s=t.closes}=Uo(e).now,r=o.filter(p=>p!==t.mine.seat),l=r.filter(p=>(we(t,p)?.state??"open")!=="open").map(p=>ie(t,p)),m=r.length-l.length,d=m>0?[`${F(m,"person","people")} still to join`]:[],c=[...l,...t.open_ended&&t.phase==="gather"?["whoever joins"]:d];return{company:h(c.length>0?`with ${nt(c)}`:"on your own"),terms:i`The room stays open until ${Be(s)}.
      ${n.length>0?i`Its rules:<ul class="bullets">${n.map(p=>i`<li>${h(p)}</li>`)}</ul>`:a}`}}function ys(e){let{room:t}=e,{now:o,before:n}=Uo(e);if(!n)return"";let s=(p=[],f=[])=>p.filter(y=>!f.includes(y)),r=(p,f)=>{let y=t.seats.filter(({seat:D,you:fe,state:ge})=>p.includes(D)&&!fe&&ge!=="open").map(({label:D})=>D);return y.length>0&&`${nt(y)} ${y.length>1?"are":"is"} ${f}.`},{overview:l}=t,m=te(l)?`The date is now ${ye(l)}.`:"There are later dates to choose from.",[d,c]=[s(n.deciders,o.deciders),s(o.deciders,n.deciders)];return[r(d,"no longer in"),r(c,"now in"),c.includes(t.mine.seat)&&"You are now in.",d.filter(p=>!we(t,p)).length>c.length&&!t.open_ended&&"Fewer people have joined than expected.",o.deadline!==n.deadline&&m].filter(Boolean).join(" ")||"The group has changed since you last said yes."}function ci(e,t){let{interrupt_id:o,options:n=[]}=t,s=(r,l,m)=>Qe(e,o,r,[t],l,m);return ke("Your decision is needed",i`<p>${h(t.message)}</p>${e.actions.error(o)}
    ${n.length>0?i`<div class="stack tight">${n.map(r=>s(h(r.label),!0,r.id))}</div>`:a}
    <div class="actions">${n.length>0?a:s("Accept",!0)}${s("Decline",!1)}</div>`)}function Yo(e){let t=e.plans.flatMap(o=>Ye(e,o));return e.mine.asks.filter(o=>!["charter","commitment"].includes(o.kind)&&!t.includes(o))}var ws=e=>O(Yo(e.room),t=>t.interrupt_id,t=>ci(e,t));var lo=16e3,mo=20,pi=1600;function ui(e){let t=new DataView(new ArrayBuffer(44+2*e.length));for(let[o,n]of[[0,"RIFF"],[8,"WAVEfmt "],[36,"data"]])[...n].forEach((s,r)=>t.setUint8(o+r,s.charCodeAt(0)));for(let[o,n]of[[4,t.byteLength-8],[16,16],[24,lo],[28,2*lo],[40,2*e.length]])t.setUint32(o,n,!0);for(let[o,n]of[[20,1],[22,1],[32,2],[34,16]])t.setUint16(o,n,!0);return e.forEach((o,n)=>t.setInt16(44+2*n,Math.max(-1,Math.min(1,o))*32767,!0)),new Blob([t],{type:"audio/wav"})}async function Vo(e){let t=await new OfflineAudioContext(1,1,lo).decodeAudioData(await e.arrayBuffer()).catch(()=>{throw new M("bad_audio","the browser cannot read this recording","record it again, or type the words")});return ui(t.getChannelData(0).subarray(0,mo*lo))}async function $s(e){let t=await Promise.resolve().then(()=>navigator.mediaDevices.getUserMedia({audio:!0})).catch(()=>{throw new M("no_microphone","the browser gives this page no microphone","allow it in the browser, which needs HTTPS, or type the words")});try{let o=new MediaRecorder(t),n=new Promise(s=>o.addEventListener("dataavailable",({data:r})=>s(r)));return o.start(),e.aborted||await new Promise(s=>AbortSignal.any([e,AbortSignal.timeout(mo*1e3)]).addEventListener("abort",s)),o.stop(),await Vo(await n)}finally{for(let o of t.getTracks())o.stop()}}async function co(e){let t=await createImageBitmap(e).catch(()=>{throw new M("bad_image","the browser cannot read this file as a picture","choose a PNG, JPEG or WebP file")}),o=Math.min(1,pi/Math.max(t.width,t.height)),n=new OffscreenCanvas(Math.ceil(t.width*o),Math.ceil(t.height*o));return n.getContext("2d")?.drawImage(t,0,0,n.width,n.height),n.convertToBlob({type:"image/jpeg",quality:.85})}var ce=class extends ${constructor(){super(...arguments);this.token="";this.photo=!1;this.voice=!1;this.question="";this.actions=new B(this);this.speak=()=>{this.recording?this.recording.abort():this.actions.run("read",async()=>{let o=await $s((this.recording=new AbortController).signal).finally(()=>this.recording=void 0);this.isConnected&&this.report({via:"voice",words:(await x("/v1/room/voice",{token:this.token,body:o})).text})})};this.look=o=>{let n=o.target,s=n.files?.[0];n.value="";let r=this.question?`question_id=${encodeURIComponent(this.question)}`:"purpose=say";s&&this.actions.run("read",async()=>this.report({...await x(`/v1/room/photo?${r}`,{token:this.token,body:await co(s)}),via:"photo"}))}}disconnectedCallback(){super.disconnectedCallback(),this.recording?.abort()}report(o){this.dispatchEvent(new CustomEvent("reading",{detail:o}))}render(){let o=this.voice&&"mediaDevices"in navigator&&"MediaRecorder"in window;if(!o&&!this.photo)return a;let n=this.actions.busy("read")&&!this.recording;return i`
      ${o?i`<button type="button" class=${this.recording?"danger":"quiet"} ?disabled=${n} @click=${this.speak}>${W("microphone")}${this.recording?"Stop":"Speak"}</button>`:a}
      <button type="button" class="quiet" ?hidden=${!this.photo} ?disabled=${this.actions.busy("read")} @click=${()=>this.querySelector("input")?.click()}>${W("camera")}Photo</button>
      <input type="file" accept="image/*" hidden @change=${this.look} />
      <span class="muted" role="status">${this.recording?`Listening for up to ${mo} s\u2026`:n?"Reading\u2026":""}</span>
      ${this.actions.error("read")}`}};u([g({attribute:!1})],ce.prototype,"token",2),u([g({type:Boolean})],ce.prototype,"photo",2),u([g({type:Boolean})],ce.prototype,"voice",2),u([g()],ce.prototype,"question",2),u([b()],ce.prototype,"recording",2),ce=u([w("dd-room-reader")],ce);var xs=e=>e.kind==="slots"||e.multiple,hi=e=>Wt(e).map(t=>({id:t.id,label:E(t)}));function ks({status:e,answer:t}){return e!=="answered"||t===void 0||t===null?[]:[t].flat().map(String)}function Ts(e,t){let{id:o,kind:n}=e;if(xs(e))return t.has(o)?t.getAll(o).filter(Boolean):void 0;if(v(t,o)!=="")return n==="amount"?Number(v(t,o)):H(200,"An answer",v(t,o))}var fi=e=>e.target.closest("fieldset")?.querySelectorAll("input[name]")??[];function gi(e){let t=[e.detail.answer??e.detail.words].flat().map(String);for(let o of fi(e))o.type==="checkbox"||o.type==="radio"?o.checked=t.includes(o.value):o.value=t[0]??""}var vi=(e,t,o,n)=>O(o,({id:s,label:r})=>s+r,({id:s,label:r})=>i`<label class="choice">
    <input name=${e} type=${t} value=${s} ?checked=${n.includes(s)} />${h(r)}</label>`);function bi(e,t){let{id:o,kind:n}=t,[s,r]=[C(t.text),ks(t).join(", ")];return n==="text"?i`<input name=${o} autocomplete="off" aria-label=${s} value=${r} />`:n==="amount"?i`<div class="row amount"><input name=${o} type="number" min="0" max=${t.max??a} step="any" aria-label=${s} value=${r} />${h(t.unit??"")}</div>`:i`<div class="choices">${vi(o,xs(t)?"checkbox":"radio",n==="slots"?hi(e):t.options,ks(t))}</div>`}function Cs({room:e,seat:t},o){let n=i`<div class="actions"><dd-room-reader .token=${t.token} .photo=${e.photo} .voice=${e.voice&&o.kind==="text"} .question=${o.id} @reading=${gi}></dd-room-reader></div>`,s=o.public?L("Everybody sees this","warn"):L("Private","good");return i`<fieldset class="stack tight question"><legend>${h(o.text)} ${s}</legend>
    ${o.why?i`<p class="muted">${h(o.why)}</p>`:a}
    ${bi(e,o)}${n}</fieldset>`}var pe=e=>me(e)&&e.overview.you.next==="answer",ue=({room:e,panel:t})=>pe(e)||me(e)&&t==="answers";function po({room:e,panel:t}){let o=e.mine.brief.filter(({id:s})=>s!=="times"),n=o.length>0&&o.every(({status:s})=>s==="answered"||s==="skipped");return t!=="answers"&&n}function uo(e){let{brief:t}=e.room.mine,o=t.length===0||t.some(({id:n})=>n==="hours");return ue(e)&&o&&!po(e)}function js(e){let{jobs:t,you:o}=e.room.overview;return uo(e)?t:t.filter(n=>qe(n,o.seat))}function Ss(e){return po(e)?[]:e.room.mine.brief.filter(t=>t.id.includes(":")&&!(t.public&&t.status==="answered"))}function yi(e,t){let o=Ts(e,t),n=e.status==="answered";if(o===void 0)return n?[{question_id:e.id,skip:!0}]:[];let s=JSON.stringify(o)===JSON.stringify(e.answer);return n&&s?[]:[{question_id:e.id,value:o}]}var Ce=class extends ${constructor(){super(...arguments);this.taps={times:{},jobs:{}};this.shares=!0;this.countMeIn=!0;this.tap=o=>{this.taps=ps(this.taps,o)}}willUpdate(){if(this.hasUpdated)return;let{room:o,seat:n}=this.context,{you:s}=o.overview,r=Object.keys(s.times).length>0,l=!r&&!q(o)?.answered&&!po(this.context);this.shares=s.shares||!r&&(n.sharesTimes??l),this.countMeIn=s.counted_in||l}offersCounting(o){let{room:n}=this.context,{you:s,jobs:r}=n.overview;return!o.away||T(n)||r.some(m=>o.want(m)==="take")||s.counted_in}async send(o,n){let{context:s}=this,r={...o.answer(js(s)),share:o.times.length>0?this.shares:void 0,charter:Ze(s.room)?.revision,count_me_in:this.offersCounting(o)?this.countMeIn:void 0};for(let l of Ss(s).flatMap(m=>yi(m,n)))await k(s,"/v1/room/brief",l);await x("/v1/room/answer",{token:s.seat.token,body:r}),I(Object.assign(s.seat,{sharesTimes:r.share})),s.show(""),scrollTo(0,0)}render(){let{context:o}=this,{room:n,actions:s,armed:r,panel:l}=o,m=new so(n.overview,this.taps),d=Ze(n)&&ao(o),c=s.busy("answer"),p=m.times.length>1?"There are new dates":"The date has changed",f=uo(o)?Vn(n):"Can you still do your part?";return ke(po(o)?p:"Your answer",i`
      <form class="stack" tabindex="-1" aria-label="Your answer" ?data-panel=${l==="answers"}
        @submit=${s.submit("answer",y=>this.send(m,y))}>
        ${us(m,this.tap,o)}${hs(m,this.tap)}
        ${fs(f,m,js(o),this.tap)}
        ${O(Ss(o),({id:y})=>y,y=>Cs(o,y))}
        ${this.renderBoxes(m)}
        ${d&&i`<div class="muted">By sending, you agree to plan this ${d.company}.
          ${d.terms}</div>`}
        ${s.error("answer")}
        <div class="actions">
          <button class="primary" ?disabled=${c||!r}>${c?"Sending\u2026":"Send my answer"}</button>
          ${pe(n)?a:A(o,"","Cancel")}</div>
      </form>`)}renderBoxes(o){let n=o.overview.you.shares?" What you shared before stays in the room's log.":"",s=this.shares?"":`For each time that the organizer picks, they still learn if you can come.${n}`,r=zo("Let the others see my answer",s,this.shares,d=>this.shares=d),l=o.away?"This is about the plan: you are still not coming. ":"",m=zo("Count me in unless the time or my job changes",`${l}The room then signs for you, with your key, which this cluster's voters (its servers) hold.`,this.countMeIn,d=>this.countMeIn=d);return i`<div class="question">
      ${o.times.length>0?r:a}${this.offersCounting(o)?m:a}</div>`}};u([g({attribute:!1})],Ce.prototype,"context",2),u([b()],Ce.prototype,"taps",2),u([b()],Ce.prototype,"shares",2),u([b()],Ce.prototype,"countMeIn",2),Ce=u([w("dd-room-answer")],Ce);function wi(e,t){let o=e.get(t);return o instanceof File&&o.size>0?o:void 0}async function $i(e){let[t,o,n]=["template","video","voice"].map(s=>wi(e,s));if(t)return{template:await t.text()};if(!o&&!n)throw new M("malformed","nothing describes the sensor","choose a template, or a video if the room has a model");return{video:o,voice:n&&await Vo(n)}}function ki(e,t){let o=c=>c.split(":").reduce((p,f)=>p*60+Number(f),0),[n,s,r]=[v(e,"from"),v(e,"until"),Number(v(e,"duration"))],l=1440,m=(o(s)-o(n)+l)%l;if((m===0&&n==="00:00"?l:m)<r)throw new M("malformed","no slot fits between these times","choose a later end, or a shorter slot");let d={template:"resource",name:v(e,"label"),windows:[{start:n,end:s}],duration:r,limit:Number(v(e,"limit")),prerequisites:v(e,"prerequisite")?[v(e,"prerequisite")]:void 0};return{template:JSON.stringify(d),time_zone:Je(t.overview)??Se()}}function xi({overview:e}){let t=e.jobs.flatMap(({title:o,time:n,places:[s]})=>s?i`<label class="choice">
    <input type="checkbox" name="need" value=${s.need_id} />
    <span>${h(o)}${n&&` (${E(n)})`}</span></label>`:[]);return t.length>0?i`<fieldset><legend>What needs it?</legend>${t}</fieldset>`:a}function Rs({room:e,seat:t,actions:o},n,s,r,l){let m=`mint ${n}`,d=o.submit(m,async(c,p)=>{let f=new FormData;for(let[y,D]of Object.entries({label:v(c,"label"),needs:JSON.stringify(c.getAll("need")),...await r(c,e)}))D&&f.set(y,D);await x("/v1/room/mint",{token:t.token,body:f}),p.reset()});return i`<form class="stack" aria-label="New ${n}" @submit=${d}>
    <p class="muted">${s} It is tested first, and takes part once you approve it.</p>
    <label>Name of the ${n}<input name="label" required maxlength="40" /></label>
    ${xi(e)}
    ${l}${o.error(m)}<div class="actions"><button ?disabled=${o.busy(m)}>${o.busy(m)?"Testing\u2026":`Add the ${n}`}</button></div>
  </form>`}var Ti=({photo:e,voice:t})=>i`
  <label>Template<input type="file" name="template" accept=".json,application/json" /><small>A JSON file that lists its readings and their thresholds.</small></label>
  ${e?i`<label>Or a short video of it<input type="file" name="video" accept="video/mp4,video/webm" /><small>MP4 or WebM, up to 20 MiB.</small></label>
    <label ?hidden=${!t}>And a voice note<input type="file" name="voice" accept="audio/*" /></label>`:a}`,Ci=i`
  <div class="pair"><label>Free from<input type="time" name="from" required value="09:00" /></label><label>Until<input type="time" name="until" required value="21:00" /></label></div>
  <small class="muted">Every day, in your time zone. One booking takes as many slots as the event needs.</small>
  <div class="pair"><label>Minutes a slot<input type="number" name="duration" required min="1" max="1440" value="60" /></label>
    <label>Most bookings<input type="number" name="limit" required min="1" value="2" /></label></div>
  <label>A condition that you vouch for<input name="prerequisite" maxlength="120" placeholder="Optional, such as: The key is back" /></label>`;function As(e){return e.room.may_mint?N("Add a sensor",Rs(e,"sensor","A sensor measures something, as a thermometer does.",$i,Ti(e.room))):a}function Os(e){return e.room.may_mint?N("Add something to book",Rs(e,"resource",`Do you manage a hall, a court or a van? Say when it is free, and the room books it for a job.
    The booking exists only in this room.`,ki,Ci)):a}var Go=(e,t)=>t.length===0?a:N(e,i`<ul class="rows">${t}</ul>`),ji=e=>Go("What the agents said",[...e.talk.filter(t=>t.automatic),...e.mine.feed].sort((t,o)=>Date.parse(t.at)-Date.parse(o.at)).map(t=>i`<li><span class="grow">${h(t.text)}<small>For ${P(e,t.seat)} · ${Ve(t.at)}</small></span></li>`)),Si=e=>Go("Held back",e.stops.map(t=>i`<li><span class="grow">
  A ${t.to==="search"?"search":t.to==="image"?"request for a picture":"message"} from ${P(e,t.seat)}
  <small>${h(t.explain)}</small><small>${Ve(t.at)}</small></span></li>`)),Ri={psi:"Compared answers privately",plan:"Worked out a plan",steward:"Checked a step against the room's rules"},Ai=e=>Go("Activity",e.activity.toReversed().map(t=>{let n=t.tool==="steward:quarantine"||t.tool==="steward:release"?void 0:Object.entries(Ri).find(([s])=>t.tool.startsWith(`${s}:`))?.[1];return i`<li><span class="grow">${P(e,t.seat)}: ${h(n??st(t.tool.replace(":",", ")))}
    ${n?a:i`<small>${h([t.args,t.result].filter(Boolean).join(": "))}</small>`}<small>${Ve(t.at)}</small></span>
    ${t.status==="failed"?oe(t.status):a}</li>`})),Oi=(e,t)=>JSON.parse(JSON.stringify(t),(o,n)=>typeof n=="string"&&["value","assignee","detail","label","yourPart"].includes(o)?n.replace(/[\w-]*\d\b/g,s=>we(e,s)?.label??s):n);function Ei({room:e,door:t},o){let n=({detail:s})=>s.name==="consent.open"&&document.querySelector(".turn button.primary")?.focus();return!e.pack||o.length===0?a:N("The template's overview",o.map(s=>i`<dd-surface
    .messages=${kt([s,e.seats],()=>Oi(e,s))} .door=${t} .events=${["consent.open"]} @surface-event=${n}></dd-surface>`))}function Es(e,t){let{room:o,state:{cost_meter:n}}=e,s=[n?.calls?i`<p class="muted">${F(n.calls,"call")} to an AI model, for ${$t(n.spent)} ${h(n.currency)}</p>`:a,ji(o),Si(o),Ai(o),Ei(e,t),As(e)];return s.every(r=>r===a)?a:N("Behind the scenes",s)}function Di({state:e},{device:t}){let o=e.events?.[t]?.payload?.content,n=JSON.parse(o??"{}").config?.fields;return(Array.isArray(n)?n:[]).filter(s=>An(s)&&typeof s.id=="string"&&typeof(s.unit??"")=="string")}var Ds=(e,t="")=>`${$t(e)} ${t}`.trim();function Ni(e,{id:t,unit:o,threshold:n,lower_threshold:s}){let r=e.readings.find(({field:d})=>d===t),l=(d,c)=>typeof c=="number"?i`<small>Alarm ${d} ${h(Ds(c,o))}</small>`:a,m=r?.under?"Under its threshold":"Over its threshold";return i`<li><span class="grow">${h(t)}${l("below",s)}${l("above",n)}</span>
    ${r?i`<strong ${Et(String(r.value))}>${h(Ds(r.value,o))}</strong>`:i`<span class="muted">No reading</span>`}${r?.over?L(m,"bad"):a}</li>`}var _i=({room:e},{hours:t,minutes:o=0,limit:n=0,prerequisites:s,holds:r,time_zone:l})=>i`
  ${jn([["Open",t.join(", ")],["Time zone",l?.replaceAll("_"," ")],["Slots",`${Gn(o)}, at most ${F(n,"booking")}`],["Conditions",s.length>0?h(s.join("; ")):void 0]])}
  ${r.length>0?i`<ul class="rows" aria-label="Bookings">${r.map(m=>i`<li><span class="grow job">${h(Lt(e,m.need_id))}<small>${E({...m,zone:l})}</small></span>${oe(m.status)}</li>`)}</ul>`:a}`;function Pi({room:e,seat:t,actions:o},{device:n},s){let r=(m,d)=>o.submit(n,async(c,p)=>{let f=new FormData;f.set("device",n),f.set(m,await d(c));let{accepted:y}=await x("/v1/room/mint/frame",{token:t.token,body:f});if(!y)throw new M("no_reading","the model found no reading in the photo","take another, or enter the values");p.reset()});return i`<details><summary>Report a reading</summary><div class="stack">
    <form class="link-field" @submit=${r("values",m=>JSON.stringify(Object.fromEntries(s.filter(({id:d})=>v(m,d)).map(({id:d})=>[d,Number(v(m,d))]))))}><div class="stack tight">${s.map(({id:m,unit:d})=>i`<label>${h(d?`${m} (${d})`:m)}<input type="number" step="any" name=${m} ?required=${s.length===1} /></label>`)}</div><button ?disabled=${o.busy(n)}>Report it</button></form>
    ${e.photo?i`<form class="link-field" @submit=${r("frame",m=>co(m.get("frame")))}>
      <label>Or a photo of its display<input type="file" name="frame" required accept="image/*" /></label><button ?disabled=${o.busy(n)}>Read</button></form>`:a}
  </div></details>`}function Ii(e,t){let{room:o,actions:n}=e,{device:s,label:r,owner:l,state:m,needs:d}=t,[c,p,f]=[l===o.mine.seat&&o.phase!=="ended",t.template==="resource",Di(e,t)],y=new Set(d.map(fe=>Lt(o,fe))),D=m==="seated"?oe("in use","good"):oe(m);return i`<div class="stack tight thing" role="group" aria-label=${C(r)}>
    <div class="row"><span class="grow"><strong>${h(r)}</strong><small>Owner: ${P(o,l)}</small>
      ${d.length>0?i`<small>For ${h([...y].join(", "))}</small>`:a}</span>
      ${o.phase==="ended"?a:D}</div>
    ${p?_i(e,t):i`<ul class="rows">${f.map(fe=>Ni(t,fe))}</ul>`}
    ${m==="late"?i`<p class="muted">It was not approved in time, so it takes no part.</p>`:a}
    ${c&&m==="tested"?i`${p?i`<p>If you approve it, the room signs its bookings, their conditions and their cancellations in your name.</p>`:a}
      ${De(e,s,"Approve it","/v1/room/mint/approve",[{device:s}],{style:"primary",about:C(r)})}`:a}
    ${c&&m==="seated"&&!p?Pi(e,t,f):a}${n.error(s)}</div>`}var Ns=e=>e.room.devices.length===0?a:S("Sensors and bookings",O(e.room.devices,({device:t})=>t,t=>Ii(e,t)));var je=(e,t)=>new M(e,`the log is refused: ${t}`,"keep the file, and tell the other members"),_s=async e=>kn(new Uint8Array(await crypto.subtle.digest("SHA-256",wt(jo(e)))));async function Mi(e,{x:t}){let[o,,n=""]=e.sig.split("."),s=$n(wt(jo({...e,sig:void 0,seq:void 0,ts:void 0,prev_hash:void 0}))),r=await crypto.subtle.importKey("raw",Co(t),"Ed25519",!1,["verify"]);return crypto.subtle.verify("Ed25519",r,Co(n),wt(`${o}.${s}`))}async function Fi(e,t){let{coalition_id:o,host_card_url:n,created_at:s}=e,r=new Map([["host",e.host_key]]),l={entries:0,signatures:0,head:await _s({coalition_id:o,host_card_url:n,created_at:s})};for(let{event:m,stub:d,agent:c}of t){let p=++l.entries,f=m?.type==="coalition.projection",y=m?f?m.payload.source:{...m,hash:await _s(m)}:d;if(y?.seq!==p)throw je("seq_gap",`entry ${p} is missing`);if(y.prev_hash!==l.head)throw je("chain_mismatch",`entry ${p} does not follow from what comes before it`);if(l.head=y.hash,!m)continue;if(m.coalition_id!==o)throw je("coalition_mismatch",`entry ${p} belongs to another room`);m.type==="coalition.join"&&c&&m.on_behalf_of!=="host"&&r.set(m.on_behalf_of,c);let D=r.get(f?"host":m.on_behalf_of);if(D&&!await Mi(m,D))throw je(f?"projection_signature":"envelope_signature",`the signature of entry ${p} does not hold`);D&&l.signatures++}return l}async function Ps(e,t){if(!isSecureContext)throw new M("needs_https","the browser checks a log only over HTTPS","download it, and run deliberd coalition verify FILE");try{let[o,...n]=e.trimEnd().split(`
`).map(r=>JSON.parse(r));if(o.coalition_id!==t.room)throw je("coalition_mismatch","it belongs to another room");if(o.host_key.x!==t.hostKey)throw je("host_key_mismatch","its host key is not the one that you got when you joined");let s=await Fi(o,n);if(s.entries!==o.size||s.entries<t.seen)throw je("seq_gap",`it has ${s.entries} entries and should have ${Math.max(o.size,t.seen)}`);return s}catch(o){throw o instanceof DOMException&&o.name==="NotSupportedError"?new M("no_ed25519","this browser cannot check Ed25519 signatures","download the log, and run deliberd coalition verify FILE"):o instanceof M?o:je("schema_invalid","a line is not an entry of a log")}}var Xe=class extends ${constructor(){super(...arguments);this.actions=new B(this);this.fetchLog=()=>Ct("/v1/log",{token:this.context.seat.token},o=>o.text());this.save=()=>{this.actions.run("save",async()=>Tt(`room-${this.context.seat.room}.jsonl`,this.refused??await this.fetchLog()))};this.verify=()=>{this.actions.run("verify",async()=>{let{seat:o,state:n}=this.context,s=Object.values(n.events??{}).reduce((r,{seq:l})=>Math.max(r,l),0);this.checked=void 0,this.refused=await this.fetchLog(),this.checked=await Ps(this.refused,{...o,seen:s}),this.refused=void 0})}}render(){let{checked:o}=this;return i`<div class="stack">
      <p>The log is a signed record of every step, without the others' private answers.</p>
      ${o?R("good","The log is verified",i`This browser checked the chain of ${F(o.entries,"entry","entries")}, and ${F(o.signatures,"signature")}.
        The last hash is the same for every member: <code class="head-hash">${o.head}</code>`):a}
      ${this.actions.error("verify")}${this.actions.error("save")}
      <div class="actions"><button ?disabled=${this.actions.busy("save")} @click=${this.save}>Download the log</button>
        ${isSecureContext?i`<button ?disabled=${this.actions.busy("verify")} @click=${this.verify}>Verify the log</button>`:a}</div>
    </div>`}};u([g({attribute:!1})],Xe.prototype,"context",2),u([b()],Xe.prototype,"checked",2),Xe=u([w("dd-room-log")],Xe);function Is(e){St(e),z("/rooms")}var Qo=e=>i`<div class="actions"><button class="danger" @click=${()=>Is(e)}>Forget this room in this browser</button></div>`,Ko=e=>e===0?"less than a day":F(e,"day");function Li({keeping:{readable_days:e,archive_after_days:t,bytes_limit:o},phase:n,closes:s}){return i`<ul class="bullets">
    <li>${n==="ended"?"Private answers have been erased.":`The room ends by ${Be(s)}. Private answers are erased when it ends.`}</li>
    <li>You can read the room for ${Ko(e)} after its end.</li>
    ${t===void 0?a:i`<li>It moves to the server's archive ${Ko(t)} after its end.</li>`}
    <li>Names, messages and notes stay on the server until whoever runs it erases them.</li>
    ${o&&n!=="ended"?i`<li>A room holds up to ${Math.round(o/2**20)} MB.</li>`:a}</ul>`}var Ms=({room:e})=>e.phase!=="ended"?a:S(e.ended==="cancelled"?"This was cancelled":"This room has ended",i`<p>You can read it for ${Ko(e.keeping.readable_days)} after its end, so copy what you want to keep.</p>`);function Bi(e){let t=ae(e.room).filter(({status:n})=>n!=="done").length,o=(n,s)=>Y(e,"end",n,"/v1/coalition/dissolve",{reason:s},{style:"danger"});return N("End the room",i`<p>This ends the room for everybody and erases the private answers. It cannot be undone. ${t>0?`${F(t,"job is","jobs are")} not done.`:""}</p>
    ${e.actions.error("end")}<div class="actions">${o("End as finished","completed")}${o("Call it off","cancelled")}</div>`)}var Ji=e=>N("Leave the room",i`<p>Your jobs go back to the others, and you can no longer open the room.</p>${e.actions.error("leave")}
  <div class="actions">${_(e,"leave","Leave for good",()=>k(e,"/v1/room/leave").then(()=>Is(e.seat)),{style:"danger"})}</div>`);function Fs(e){let{room:t,seat:o}=e;return i`${N("What is kept, and for how long",i`${Li(t)}<dd-room-log .context=${e}></dd-room-log>`)}
    ${t.phase==="ended"?Qo(o):T(t)?Bi(e):Ji(e)}`}function Zo(e,[t,...o],n){let{op:s,path:r,value:l}=n;if(t===void 0)return l;let m=()=>new Error(`the patch cannot ${s} ${r}`),d=s==="add"&&o.length===0,c=s==="remove"&&o.length===0;if(Array.isArray(e)){let p=t==="-"?e.length:/^\d+$/.test(t)?Number(t):1/0;if(p>e.length-(d?0:1))throw m();return c?e.toSpliced(p,1):e.toSpliced(p,d?0:1,Zo(e[p],o,n))}if(typeof e!="object"||e===null||!d&&!Object.hasOwn(e,t))throw m();return c?Object.fromEntries(Object.entries(e).filter(([p])=>p!==t)):{...e,[t]:Zo(e[t],o,n)}}function Ls(e,t){return t.reduce((o,n)=>{if(!["add","replace","remove"].includes(n.op))throw new Error(`the patch has the operation ${n.op}`);let s=n.path.split("/").slice(1).map(r=>r.replaceAll("~1","/").replaceAll("~0","~"));return Zo(o,s,n)},e)}var Hi=2,qi=200,Wi=3e3,ho=class{constructor(t,o){this.host=t;this.token=o;this.surfaces=new Map;this.turn=new Tn("feeds",Hi,()=>this.restart());this.update=()=>{let{held:t}=this.turn;this.turn.want(!document.hidden),t===this.turn.held&&this.restart()};this.read=t=>async o=>{let n=await o("/v1/feed?log=false",{headers:{Authorization:`Bearer ${this.token()}`}});if(!n.ok||!n.body)throw await Fn(n);for await(let{data:s}of xn(n.body)){if(!s)continue;let r=JSON.parse(s);this.take(r),r.type==="STATE_SNAPSHOT"&&t()}};t.addController(this)}hostConnected(){document.addEventListener("visibilitychange",this.update),this.update()}hostDisconnected(){document.removeEventListener("visibilitychange",this.update),this.turn.want(!1),this.running?.abort()}restart(){this.running?.abort(),this.follow((this.running=new AbortController).signal)}async follow(t){for(;!t.aborted&&(!document.hidden||!this.state);){let o=new AbortController,n=()=>this.turn.held||setTimeout(()=>o.abort(),qi);try{await wn(this.read(n),{signal:AbortSignal.any([t,o.signal]),patience:1e4}),await bt(300)}catch(s){if(t.aborted)return;if(o.signal.aborted){await bt(Wi);continue}this.error=s,this.host.requestUpdate(),await bt(3e3)}}}take(t){switch(t.type){case"STATE_SNAPSHOT":this.state=t.snapshot,this.error=void 0;break;case"STATE_DELTA":this.state=Ls(this.state,t.delta);break;case"ACTIVITY_SNAPSHOT":t.activityType==="a2ui-surface"&&this.surfaces.set(t.messageId,zn(this.surfaces.get(t.messageId)??[],t.content.messages));break;case"RUN_ERROR":throw new M(t.code??"run_error",t.message,"the page reconnects by itself",{},!0);default:return}this.host.requestUpdate()}};var zi=64;function Ui(e,t){let o=se(),n=({room:r})=>o.filter(l=>l.room===r).length<=1,s=r=>n(e)&&n(r)||r.name===t;return o.filter(r=>r.room!==e.room&&s(r)).slice(0,zi).map(r=>r.token)}var Yi=e=>e.text.replace(/^\s*<!--.*?-->/s,"").replace(/^# .*$/m,"").trim(),Ne=class extends ${constructor(){super(...arguments);this.name="";this.ended=!1;this.lessons=new J(this,async()=>{let o={earlier:Ui(this.seat,this.name)},{skills:n}=await x("/v1/skills",{token:this.seat.token,body:o});return n.filter(s=>s.id).reverse()})}willUpdate(o){this.hasUpdated&&o.size>0&&this.lessons.reload()}render(){let{value:o=[]}=this.lessons;return o.length===0?a:N(this.ended?"Lessons for next time":"Lessons from earlier rooms",o.map(n=>i`<h2>${h(n.title)}</h2><p class="prose">${j(Yi(n))}</p>`))}};u([g({attribute:!1})],Ne.prototype,"seat",2),u([g({attribute:!1})],Ne.prototype,"name",2),u([g({attribute:!1})],Ne.prototype,"ended",2),Ne=u([w("dd-room-lessons")],Ne);function Bs({room:e,seat:t}){if(!e.pack)return a;let o=ie(e,t.participant);return i`<dd-room-lessons .seat=${t} .name=${o} .ended=${e.phase==="ended"}></dd-room-lessons>`}var Js=e=>e.normalize("NFKC").replace(/[\p{C}\p{Z}\p{DI}]/gu,"").toLowerCase();function Hs(e){let{room:t,seat:o,actions:n}=e,s=at(t).find(({label:m})=>Js(m)===Js(o.typedName??""));if(!s||s.you||$e(t)?.joined_as||t.phase==="ended")return a;let r=async()=>{await k(e,"/v1/room/leave"),St(o),z(`${V({...o,participant:s.seat})}?twice`,!0)},l=()=>Promise.resolve(I(Object.assign(o,{typedName:void 0})));return ke(i`Somebody called ${h(s.label)} is here already`,i`
    <p>So you are ${P(t,t.mine.seat)}. If you joined before, give up this second place and go back to your first.</p>${n.error("namesake")}
    <div class="actions">${_(e,"namesake","That is me",r)}${_(e,"namesake","I am somebody else",l)}</div>`)}var fo="no-contact-details-in-room",go=(e="")=>R("accent","Share this with everybody in the room?",i`
  <div class="stack tight">It has contact details, so it was not sent yet. Once shared, it stays in the room's log.
    <div class="actions"><button name="share" value=${e}>Yes, share it</button></div></div>`),qs=e=>/^\+?[\d ()./-]+$/.test(e)&&!e.includes("(0)")?i`<a class="phone" href="tel:${e.replace(/[^\d+]/g,"")}">${h(e)}</a>`:h(e);function Ws(e){let{room:t,panel:o}=e;if(t.phase==="ended")return a;let n=q(t)?.phone??"",s=`${n?"Change":"Share"} my phone number`;if(o!=="phone")return A(e,"phone",s,{style:"small"});let r=i`<label>Your phone number<input name="phone" type="tel" autocomplete="tel" value=${n} />
    <small>Everybody in the room sees it, also those who join later.
      Empty the field to hide it again; it stays in the room's log.</small></label>`;return Q(e,"Save the number",r,l=>k(e,"/v1/room/phone",{phone:v(l,"phone")}))}async function ft(e){let t=e.currentTarget,o=t.closest(".copyable")?.querySelector("input, textarea");if(!o)return;o.focus(),o.setSelectionRange(0,o.value.length);let n=navigator.clipboard?await navigator.clipboard.writeText(o.value).then(()=>!0,()=>document.execCommand("copy")):document.execCommand("copy");t.classList.toggle("copied",n),setTimeout(()=>t.classList.remove("copied"),3e3)}var gt=(e,t,o="")=>i`<div class="link-field copyable">
  <label>${e}<input readonly .value=${t} /></label>
  <button type="button" class=${o} aria-description=${e} @click=${ft}>Copy</button></div>`,et=e=>yt(e)?i`<small class="asked">This link works only on this computer. For a phone, the server needs an address that
    other devices can reach.</small>`:a;function Xo(e,t){if(t?.kind!=="person"||e.room.phase==="ended")return a;let o=t.you?"Correct my name":"Correct the name";return A(e,`name ${t.seat}`,o,{style:t.you?"small":""})}function zs(e){let t=e.room.seats.find(({seat:n})=>e.panel===`name ${n}`);if(!t)return a;let o=i`<label>Name
    <input name="name" required maxlength="40" autocomplete="off" .value=${t.label} />
    <small>The list of people still shows the earlier name.</small></label>`;return Q(e,"Save the name",o,n=>k(e,"/v1/room/name",{seat:t.seat,name:v(n,"name")}))}var Vi=4,Gi={answer:"answer",charter:"agree",time:"pick a time",plan:"agree",job:"agree"},en=(e,t)=>e.overview.people.find(({seat:o})=>o===t.seat);function Ki(e,t){let o=en(e,t);return o?o.awaited?oe(`yet to ${Gi[o.awaited]}`,"warn"):o.waiting?oe("waiting list"):o.coming==="no"?oe("not coming"):o.answered?oe("answered","good"):oe("no answer"):a}var Qi=(e,t)=>[t.you&&"you",t.owner&&"organizer",t.kind!=="person"&&!t.label.endsWith(")")&&t.kind,e.pack&&t.role,t.joined_as&&`joined as ${t.joined_as}`,t.reissued&&`the organizer made ${F(t.reissued,"new link")} for them`].filter(Boolean).join(" \xB7 "),_e=class extends ${constructor(){super(...arguments);this.links={};this.showsAll=!1}async reissue({seat:o,label:n}){if(!confirm(`Make a new link for ${C(n)}? Their old one stops working, and everybody sees that you did this.`))return;let{seat:s}=this.context,{token:r}=await x("/v1/room/reissue",{token:s.token,body:{seat:o}});this.links={...this.links,[o]:Le({room:s.room,hostKey:s.hostKey,participant:o,token:r},ve().origin)}}async release({seat:o}){let{context:n}=this;await k(n,"/v1/room/release",{seat:o});let{room:s}=n;s.begin.can&&!s.open_ended&&_o(s)===0&&await k(n,"/v1/room/begin"),n.show("")}async expel({seat:o,label:n}){confirm(`Remove ${C(n)}? They lose their jobs and can no longer open the room.`)&&await k(this.context,"/v1/room/remove",{seat:o})}render(){let{room:o}=this.context,n=at(o).filter(({kind:d})=>d!=="device"),s=this.showsAll||n.length<=Vi?n:n.filter(d=>{let c=en(o,d);return c?.awaited||c?.phone||d.reissued}),r=O(s,({seat:d})=>d,d=>this.renderMember(d)),l=o.open_ended?0:_o(o),m=i`<ul class="rows" ?hidden=${s.length===0}>${r}</ul>
      <div class="actions">
        <button class="small" ?hidden=${s.length===n.length} @click=${()=>this.showsAll=!0}>
          Show all ${n.length}</button>
        ${Xo(this.context,$e(o))}${Ws(this.context)}</div>
      ${zs(this.context)}`;return S("People",m,l>0?i`<span class="muted">${l} still to join</span>`:void 0)}renderMember(o){let{context:n}=this,{room:s}=n,r=`person ${o.seat}`,l=en(s,o)?.phone,m=T(s)&&!o.you&&["person","agent"].includes(o.kind);return i`<li aria-label=${C(o.label)}>${zt(s,o.seat)}
      <span class="grow"><strong>${h(o.label)}</strong> ${Ki(s,o)}<small>${h(Qi(s,o))}</small>
        ${l&&qs(l)}</span>
      ${m?A(n,r,"Options",{style:"quiet",about:C(o.label)}):a}
      ${m&&n.panel===r?this.renderSteps(o,r):a}</li>`}renderSteps(o,n){let{context:s}=this,[r,l]=[this.links[o.seat],C(o.label)];return i`<div class="stack tight below" tabindex="-1" data-panel>
      ${Xo(s,o)}
      ${o.state==="late"?a:i`${_(s,n,`Go on without ${l}`,()=>this.release(o))}
        <small class="muted">They can still read along, and join in again.</small>`}
      ${r?[gt(`Send this only to ${l}`,r),et(r)]:o.kind==="person"?_(s,n,`Make a new link for ${l}`,()=>this.reissue(o)):a}
      ${_(s,n,`Remove ${l}`,()=>this.expel(o),{style:"danger"})}${s.actions.error(n)}</div>`}};u([g({attribute:!1})],_e.prototype,"context",2),u([b()],_e.prototype,"links",2),u([b()],_e.prototype,"showsAll",2),_e=u([w("dd-room-people")],_e);var Us=e=>e.room.phase==="ended"||me(e.room)||$e(e.room)?.state!=="late"?a:S("The others went on without you",i`<p>You can read along and chat. To have a say and take a job, join in.</p>${e.actions.error("rejoin")}
    <div class="actions">${Y(e,"rejoin","Count me in","/v1/room/rejoin",{},{style:"primary"})}</div>`);var Zi=({title:e,everybody:t,places:o,time:n})=>({title:e,everybody:t,places:t?void 0:o.length,time:n&&{start:n.start,end:it(n),all_day:n.all_day,zone:n.zone}});function vo(e,t){let o=(c,p)=>{let f=p.querySelector("dd-job-editor");return k(e,"/v1/room/jobs",{...f?.value,job_id:t?.id})},{overview:n}=e.room,{when:s,times:r}=n,l=t?.time?t.time.zone:Je(n),m=()=>Vt((s?[s]:r).map(Z)),d=i`<dd-job-editor .job=${t&&Zi(t)} .eventDay=${m}
    .zoneField=${Ge(l)}></dd-job-editor>
    ${t?.time?a:Zt}
    ${t&&i`<small class="muted">With a new title or time, those who have the job are asked again.</small>`}`;return Q(e,t?"Save the job":"Add the job",d,o)}function Ys(e,t){if(!T(e.room))return a;let o=C(t.title),n=async()=>{confirm(`Remove \u201C${o}\u201D from the plan, for everybody?`)&&(await k(e,"/v1/room/jobs",{job_id:t.id,remove:!0}),e.show(""))};return[A(e,`edit ${t.id}`,"Correct the job",{about:o}),_(e,t.id,"Remove the job",n,{about:o,style:"danger"})]}function Vs(e){let t=i`<label>Title<input name="title" required autocomplete="off" value=${e.room.title} /></label>`;return Q(e,"Save the title",t,o=>k(e,"/v1/room/title",{title:H(qo,"The title",v(o,"title"))}))}function Gs(e){let t=i`<label>Note for the guests
    <textarea name="note" rows="3" .value=${e.room.overview.guest_note?.text??""}></textarea>
    <small>Everybody who has the room's link can read it. Earlier notes are not erased.</small></label>`;return Q(e,"Save the note",t,o=>k(e,"/v1/room/note",{note:H(ht,"The note",v(o,"note"))}))}function Ks(e){let t=i`<label>Place<input name="place" autocomplete="off" value=${e.room.overview.place} /></label>`;return Q(e,"Save the place",t,o=>k(e,"/v1/room/place",{place:H(Wo,"The place",v(o,"place"))}))}var tn=e=>T(e)&&e.overview.state==="answering";function Qs(e){let{room:t,actions:o}=e;if(!tn(t))return a;let n=t.model&&t.begin.can&&(t.open_ended||t.begin.open_seats>0),s=t.overview.people.filter(({answered:l})=>l).length<2,r=(l,m)=>Y(e,"begin",l,"/v1/room/begin",{now:!0,helpers:m},{style:m||s?"":"primary"});return i`<div class="stack tight">
    ${r("Plan now",!1)}${n?r("Plan with AI helpers too",!0):a}
    <small class="muted">
      ${s?"So far, the plan would have only you.":"It goes on with those who have answered."} The others can still answer.
      ${n?"AI helpers can write drafts for you. They cannot do anything in the real world.":""}</small>
    ${o.error("begin")}</div>`}var Xi=2e3;function Zs({seat:e,door:t},o){if(o.text&&o.kind!=="image")return i`<p class="prose">${j(o.text)}</p>`;let n=s=>/^\/v1\/room\/media\/\w+$/.test(s)?Ct(s,{token:e.token},r=>r.blob()):Promise.reject(new Error("not a picture of this room"));return i`<dd-surface .messages=${o.messages} .door=${t} .level=${3} .events=${[]} .media=${n}></dd-surface>`}var Xs=i`<div>${L("Automatic draft: may be wrong","warn")}</div>`;function ea(e,t){let{room:o}=e,n=o.results.findLast(({need_id:s,replaced_by:r,draft:l})=>!l&&[s,r].includes(t.id));return!n?.replaced_by||!n.text||gs(e,n)?a:i`<p class="inset below prose"><span class="muted">${P(o,n.by)} wrote earlier:</span> ${j(n.text)}</p>`}var on=(e,t,o)=>Y(e,t,"It needs doing again","/v1/room/say",{text:"This needs doing again.",needs:[o.id]},{about:C(o.title)});function er(e,t,o){let{room:n}=e,[s,r]=[mt(n,t),Jt(n,t)];return i`${s&&(!s.draft||r)?i`<div class="stack tight inset below result">
      ${o?i`<small class="muted">${P(n,s.by)}</small>`:a}
      ${s.draft?Xs:a}${Zs(e,s)}</div>`:a}
    ${ea(e,t)}
    ${r&&s&&t.status==="committed"&&Re(n)?i`<div class="actions below">${Y(e,t.id,"Mark done","/v1/room/done",{task_id:t.id},{about:C(t.title)})}</div>`:a}`}function ta(e,t,o){let n=r=>{let l=r.target.closest("form")?.querySelector("[name=result]");l?.setRangeText(o.text??""),l?.focus()},s=(r,l)=>Y(e,t,r,"/v1/room/result",{task_id:o.need_id,...l});return i`<div class="stack tight inset result">${Xs}${Zs(e,o)}
    <div class="actions">${s("Use it",{keep:!0})}
      ${o.text&&o.kind!=="image"?i`<button type="button" @click=${n}>Edit it</button>`:a}${s("Discard",{discard:!0})}</div></div>`}var bo=class extends Error{constructor(o){super("the note has contact details");this.finishing=o}};async function oa(e,t,o){try{await k(e,"/v1/room/result",t)}catch(n){throw n instanceof M&&n.details.policy===fo?new bo(o):n}}var tr=({title:e,time:t})=>i`<div><h3 class="job">${j(e)}</h3>
  ${t?i`<p class="muted">${E(t)}</p>`:a}</div>`,na=e=>i`<div class="question">${tr(e)}
  <p class="muted">Asked of everybody</p></div>`;function or(e,t){let{room:o,actions:n}=e,[s,r,l]=[`result ${t.id}`,mt(o,t),t.id],m=o.overview.jobs.find(({places:ge})=>ge.some(({need_id:ot})=>ot===t.id))??{title:t.title},d=r&&!r.draft&&r.kind!=="image"?r.text??"":"",c=n.submit(s,async ge=>{let ot=H(Xi,"The note",v(ge,"result")),To=ge.has("done")||ge.get("share")==="done",Ar=ot?{task_id:l,text:ot,share:ge.has("share")||void 0}:{task_id:l,discard:!0};ot!==d?await oa(e,Ar,To):r?.draft&&To?await k(e,"/v1/room/result",{task_id:l,discard:!0}):t.recheck&&await k(e,"/v1/room/result",r?.draft?{task_id:l,discard:!0}:{task_id:l,keep:!0}),To&&await k(e,"/v1/room/done",{task_id:l})}),[p,f]=[n.busy(s),t.status==="done"],y=t.recheck?i`<button class="primary" ?disabled=${p}>Yes, this is right</button>${f?on(e,s,t):a}`:i`${f?a:i`<button class="primary" name="done" ?disabled=${p}>Mark done</button>`}<button ?disabled=${p}>Share the note</button>`,D=n.failure(s),fe=i`<form class="stack tight" aria-label=${C(K(m))} @submit=${c}>
    ${r?.draft?ta(e,s,r):a}
    <textarea name="result" rows="2" aria-label="Note for the others" placeholder="Anything the others should know? (optional)" .value=${d}></textarea>
    ${D instanceof bo?go(D.finishing?"done":""):n.error(s)}
    <div class="actions">${y}</div></form>`;return f&&!t.recheck?i`<details class="question"><summary>Done: ${j(K(m))}</summary>${fe}</details>`:i`<div class="stack tight question">${tr(m)}
    ${t.detail&&t.detail!==t.title?i`<p class="muted">${j(t.detail)}</p>`:a}${fe}</div>`}function nr(e){let{room:t}=e,o=ae(t).filter(({assignee:s,status:r,recheck:l})=>!l&&s===t.mine.seat&&["committed","done"].includes(r)),n=q(t)?.answered?t.overview.jobs.filter(s=>Ft(t,s)):[];return o.length+n.length===0||t.phase==="ended"?a:S("Your jobs",i`${O(o,({id:s})=>s,s=>or(e,s))}
    ${n.map(na)}`)}function sr(e){let{room:t}=e,o=qt(t);return o.length===0?a:ke("Still right?",i`<p class="muted">This was for the earlier date. Now: ${ye(t.overview)}. Change the note if you need to.</p>
    ${O(o,({id:n})=>n,n=>or(e,n))}`)}var sa=e=>e.places.filter(({state:t})=>t==="proposed"||t==="agreed"),rr=(e,t)=>t.places.some(({seat:o})=>o===e.mine.seat),ra=(e,t)=>He(t).length>0&&!rr(e,t)&&(!q(e)?.waiting||t.apart);function ir(e,t,o,n,s=""){let r={jobs:{[t.id]:n},only_chosen:!0};return De(e,t.id,o,"/v1/room/answer",[r],{about:C(K(t)),style:s})}var ar=(e,t,o,n)=>Y(e,t.id,i`<span>${o}</span>`,"/v1/room/job",n,{about:C(K(t))}),ia=(e,t,o)=>ar(e,t,i`Take over from ${h(We(o))}`,{need_id:o.need_id,want:"take"}),aa=(e,t)=>T(e)||e.overview.people.find(({seat:o})=>o===t.seat)?.decides!==!1;function lr(e,t){let{room:o}=e,n=lt(o,t),s=n.filter(({status:p})=>p==="done").map(p=>on(e,t.id,p));if(t.places.every(({state:p})=>p==="done"))return s;let r=rr(o,t)||o.overview.you.jobs[t.id]==="take",l=He(t).length>0,m=Re(o)&&!q(o)?.waiting&&!l&&!r?sa(t):[],c=o.model&&o.seats.some(({kind:p,owner:f})=>p==="helper"&&!f)&&n.find(p=>p.status!=="done"&&!Jt(o,p));return[r?ir(e,t,"Give it back","refuse"):a,...m.filter(p=>aa(o,p)).map(p=>ia(e,t,p)),c?ar(e,t,"Have an AI helper write a draft",{need_id:c.id,want:"helper"}):a,...s]}function la(e,t){let{room:o}=e,n=e.panel!=="jobs"||t.id===o.overview.jobs[0]?.id;return i`<div class="actions below" tabindex="-1" ?data-panel=${n}>
    ${pe(o)?a:lr(e,t)}${Ys(e,t)}</div>`}function yo(e,t){return lt(e.room,t).map(o=>i`
    ${o.recheck?i`<p class="asked job below">${Ht(o)}</p>`:a}
    ${er(e,o,t.places.length>1)}`)}function wo(e,t){let{room:o,panel:n,actions:s}=e;if(!me(o)||t.everybody&&!T(o))return yo(e,t);if(n===`edit ${t.id}`)return i`<div class="below">${vo(e,t)}</div>`;let r=n==="jobs"||n===`job ${t.id}`,l=T(o)||lr(e,t).some(d=>d!==a),m=A(e,`job ${t.id}`,"Change",{style:"quiet",about:C(K(t))});return i`${ra(o,t)&&!pe(o)?ir(e,t,"I'll do it","take","small"):a}
    ${n!=="jobs"&&l?m:a}${yo(e,t)}
    ${r?la(e,t):a}${s.error(t.id)}`}function nn(e,t){let[o]=Ae(e.room).flatMap(n=>Ye(e.room,n));return o?Qe(e,"plan",t,[o],!1):a}function ma(e,t,o){let{room:n}=e,s=o.asked_by??"",r=io(e,o),l=c=>io(e,c)===s&&Po(c,t)===r,m=r&&ae(n).find(l),d=({id:c})=>j(Bt(n,c));return i`<p class="inset">
    ${s===n.mine.seat?"You ask":i`${P(n,s)} asks`} to take over “${d(o)}”.
    ${m?i`${P(n,r)} would do “${d(m)}” instead.`:a}</p>`}var mr=(e,t)=>ae(e.room).filter(o=>o.asked_by&&o.asked_by===Po(o,t)).filter(o=>o.asked_by!==io(e,o)).map(o=>ma(e,t,o));function da(e,t){let o=n=>{let s=t.jobs.find(({need_id:l})=>l===n.need_id)?.seat;if(s===void 0)return n.state==="proposed"?{...n,state:"open",seat:""}:n;let r=s===n.seat?n.booked:void 0;return{...n,state:"proposed",seat:s,name:s&&ie(e,s),booked:r}};return e.overview.jobs.map(n=>({...n,places:n.places.map(o)}))}function dr(e){let{room:t}=e,o=Ae(t);if(!(o.length<2))return O(o,({id:n})=>n,(n,s)=>{let r=t.overview.state==="choosing"?[]:Ye(t,n);return i`<div class="stack plan" role="group" aria-label=${C(n.label)}>
      <h3>${h(n.label)}</h3>${mr(e,n)}
      ${dt(da(t,n),t.mine.seat,s===0?l=>wo(e,l):void 0)}
      ${n.accepted.length>0?i`<p class="muted">Agreed so far: ${Yn(t,n.accepted)}.</p>`:a}
      ${r.length>0?Qe(e,"plan","I agree",r,!0):a}</div>`})}function ca(e){if(!Ze(e.room))return a;let{company:t,terms:o}=ao(e);return i`<div class="muted">${h(ys(e))} You agree to plan this ${t}. ${o}</div>`}function cr(e){let{room:t}=e,{you:o,jobs:n,digest:s}=t.overview,[r,...l]=Ae(t);if(l.length>0&&!Ze(t))return a;let m=r?mr(e,r):[];if(o.next!=="agree")return m;let d=n.filter(p=>qe(p,o.seat)),c=d.map((p,f)=>i`${f>0?", ":""}<strong>${j(K(p))}</strong>`);return i`${m}${d.length>0?i`<p>The others will count on you for: ${c}</p>`:a}
    ${ca(e)}
    ${De(e,"plan","I agree","/v1/room/agree",[{digest:s}],{style:"primary"})}
    ${m.length>0?nn(e,"Keep it as it was"):a}`}function pr(e){let t=i`<label>The most people who can come, including you
    <input name="limit" type="number" min="1" value=${e.room.overview.limit??""} />
    <small>Further guests go on a waiting list. Leave it empty for no limit.
      If a guest brings too many, ask them to change their answer, or remove them under People.</small></label>`;return Q(e,"Save the limit",t,o=>k(e,"/v1/room/limit",{limit:Number(v(o,"limit"))}))}function pa(e,t){let{room:o}=e,{when:n,state:s}=o.overview;return t.id===n?.id&&s!=="choosing"?a:_(e,"times","Pick",async()=>{await k(e,"/v1/room/times",{choose:t.id}),tn(o)&&await k(e,"/v1/room/begin",{now:!0})},{style:"small",about:E(t)})}function ur(e){let{overview:t}=e.room,o=Je(t),n=i`<dd-room-time-picker .given=${Wt(e.room).map(s=>({...s,zone:o}))}>
    </dd-room-time-picker>
    ${Ge(o)}
    <p class="muted">Everybody is asked about a new time. Their answers about the others stay.</p>`;return Q(e,"Save the date",n,(s,r)=>k(e,"/v1/room/times",{times:oo(r)}))}function ua(e){let{room:t}=e,o=t.when.state==="choose"?"Too few answers to compare times":"No time suits everybody",n=T(t)?"You":h(Mt(t));return i`${R("warn",o,i`${n} can pick a time anyway, or suggest others.`)}
    ${T(t)?A(e,"times","Suggest other times"):a}`}function hr(e){let{room:t,actions:o}=e,{overview:n}=t,s=n.state==="choosing";if(n.times.length<2&&!s)return a;let r=ue(e),l=Mo(n,T(t)&&!r?m=>pa(e,m):void 0);return i`<details ?open=${!r&&(s||!n.when)}>
      <summary>Who can come when</summary>${l}</details>
    ${s&&!r?ua(e):a}${o.error("times")}`}var fr=e=>e.overview.you.next==="agree"&&!T(e),ha=e=>Ae(e).flatMap(({jobs:t})=>t).some(({need_id:t,seat:o})=>!e.needs.find(({id:n})=>n===t)?.takers.includes(o));function fa(e){let{room:t}=e,{jobs:o,place:n}=t.overview,s=t.mine.asks.filter(({kind:m})=>m==="charter"),r=[A(e,"title","Correct the title"),A(e,"note","Change the note for the guests"),A(e,"times","Change the date"),A(e,"place",n?"Change the place":"Set the place"),A(e,"new job","Add a job"),A(e,"limit","Limit how many can come")],l=i`${s.length>0?Qe(e,"plan","Count me out",s,!1):a}
    <p class="muted">For another date or a new job, ask ${h(Mt(t))} in the chat.</p>`;return i`<div class="stack tight inset" tabindex="-1" data-panel>
    <h3>${fr(t)?"What is wrong?":"What do you want to change?"}</h3>
    ${A(e,"answers","Change my answer")}
    ${o.length>0?A(e,"jobs","Change a job"):a}
    ${ha(t)?nn(e,"Split the jobs another way"):a}
    ${T(t)?r:l}</div>`}var ga={changes:fa,title:Vs,note:Gs,times:ur,place:Ks,"new job":vo,limit:pr};function va(e){let{change:t}=e;return!t||!e.needs.some(({id:o,assignee:n,status:s})=>t.needs.includes(o)&&!n&&s!=="replaced")?a:i`<p class="muted">${t.seat==="host"?a:i`${P(e,t.seat)} made a change: `}${j(t.text)}</p>`}function ba(e){let{room:t,actions:o,panel:n}=e;if(!me(t))return a;let s=Ae(t).length,r=s>1?"None of these":"Not this plan",l=t.mine.objects&&s===0&&t.plan_notes.length>0;return i`${va(t)}${ue(e)?a:[cr(e),Qs(e)]}
    ${l?Y(e,"plan","Look again at the plans I turned down","/v1/room/reconsider",{}):a}
    ${o.error("plan")}
    ${A(e,"changes",fr(t)?r:"Change something")}
    ${ga[n]?.(e)}`}function gr(e){let{room:t,panel:o}=e,{overview:n}=t,s=ue(e),r=o==="jobs"||o.startsWith("edit "),l=Kn(n,{belowTime:hr(e),jobs:uo(e)&&!r?a:dr(e),afterJob:m=>(s&&!r?yo:wo)(e,m),footer:s&&!T(t)?a:ba(e)});return i`<div class=${n.you.next&&!s?"turn":""}>${l}</div>`}var vr=({room:e})=>e.sets.length===0?a:S("In common",e.sets.map(t=>i`<div class="stack tight"><h3>${h(t.label)}</h3>
  ${t.values.length>0?i`<ul class="shared">${t.values.map(o=>i`<li>${h(o)}</li>`)}</ul>`:i`<p>${t.count||"Nothing"} in common</p>`}</div>`));var ya=["Answer","Agree","Do it"],wa={answering:0,choosing:1,planning:1,deciding:1,agreed:2,ended:3},sn=e=>e.overview.you.next!==""||qt(e).length>0||Yo(e).length>0;function $a(e){if(q(e)?.waiting)return["You move up automatically when a place is free."];let{state:t,you:o,people:n}=e.overview,{brief_closes:s=""}=e.mine,r=Date.parse(s),l=t==="answering"&&r>Date.now()&&r<Date.parse(e.closes),m=ae(e),d=m.filter(({recheck:f})=>f).length,c=!sn(e),p=c&&t!=="answering"&&n.some(({awaited:f})=>f);return[l&&`On ${Be(s)}, the room goes on with those who have answered. The others can still answer after that.`,d>0&&`${F(d,"job needs","jobs need")} checking for the new date.`,d===0&&m.length>0&&m.every(({status:f})=>f==="done")&&"Every job is done.",p&&T(e)&&"No reply? Under People, you can go on without somebody.",c&&o.counted_in&&t!=="agreed"&&!T(e)&&"Your answer is in. You are asked again only if the time or your job changes."].filter(f=>f!==!1)}function br(e){if(e.phase==="ended")return a;let{state:t,headline:o}=e.overview,n=pe(e)?0:wa[t],s=q(e)?.waiting,r=s?`You are number ${s} on the waiting list.`:o,l=(m,d)=>i`<li class=${d<=n?"reached":""} aria-current=${d===n?"step":a}>${m}</li>`;return i`<ol class="progress" aria-label="Progress">${ya.map(l)}</ol>
    <p class="for-you" role="status">${W("info")}
      <span class="grow">${h(r)} ${$a(e).map(m=>i`<small>${m}</small>`)}</span></p>`}var rn="/v1/room/notify",yr="Keep this page open instead",an=e=>`room/${encodeURIComponent(e)}/`;async function ln(e){if(!En||!("PushManager"in window)||!("Notification"in window))return"unsupported";if(Notification.permission==="denied")return"denied";try{return Ao()&&await(await xt(an(e)))?.pushManager.getSubscription()?"on":"off"}catch{return"unsupported"}}async function wr(e,t){let o=Ao()?await xt(an(e)):void 0;!o||await o.pushManager.getSubscription()||await Ro(o,n=>t(rn,n),yr)}async function $r(e,t,o){t&&await On();let n=await(t?Dn:xt)(an(e));if(!n)return;let s=await n.pushManager.getSubscription();if(s&&(await s.unsubscribe(),await o(rn,{url:s.endpoint}).catch(()=>{})),!t)return void await n.unregister();await Ro(n,r=>o(rn,r),yr).catch(async r=>{throw await n.unregister(),r})}var vt=class extends ${constructor(){super(...arguments);this.post=(o,n)=>x(o,{token:this.context.seat.token,body:n});this.notifying=new J(this,async()=>{let{room:o}=this.context.seat;return await wr(o,this.post).catch(()=>{}),ln(o)});this.saved=()=>{let o=this.querySelector("[name=passphrase]");if(o?.value)return o.form?.requestSubmit();I(Object.assign(this.context.seat,{linkSaved:!0})),this.dispatchEvent(new Event("saved"))};this.toggle=o=>{let{seat:n,actions:s}=this.context,r=o.target;s.run("notify",()=>$r(n.room,r.checked,this.post).finally(async()=>{r.checked=await ln(n.room)==="on",this.notifying.reload()}))}}render(){let{seat:o,room:n}=this.context,s=Le(o,ve().origin),r=i`<p><strong>This is not the link for guests.</strong> It gets you back in from any phone or browser.
      Send it only to yourself: whoever has it can answer as you.</p>
      <div class="stack tight copyable"><label>Your own link<input readonly .value=${s} /></label>
        <div class="actions"><button type="button" @click=${ft}>Copy my secret link</button></div></div>
      ${et(s)}`;if(n.phase==="ended")return N("Your own link",r);let l=T(n),m=i`${r}${l?i`<dd-room-passphrase .token=${o.token}></dd-room-passphrase>`:a}`,d=i`<div class="actions"><button @click=${this.saved}>I have saved it</button></div>`,c=l?"Your own link and passphrase":"Your own link",p=i`Keep your own link ${L("Not saved yet","warn")}`;return i`<div class="stack">
      ${o.linkSaved||!l?N(c,m):N(p,i`${m}${d}`)}
      ${this.renderSwitch()}
      <dd-seat-clients .seat=${o}></dd-seat-clients></div>`}renderSwitch(){let{actions:o}=this.context,{value:n="unsupported"}=this.notifying;return n==="unsupported"?a:i`<div class="card card-body"><label class="choice">
        <input type="checkbox" role="switch" .checked=${n==="on"} ?disabled=${n==="denied"||o.busy("notify")} @change=${this.toggle} />Notify me when it is my turn</label>
      ${n==="denied"?i`<small class="muted">Allow notifications for this site in your browser's settings first.</small>`:a}${o.error("notify")}</div>`}};u([g({attribute:!1})],vt.prototype,"context",2),vt=u([w("dd-room-return")],vt);var $o=e=>yt(e)?`${ve().origin}/${new URL(e).hash}`:e,tt=class extends ${constructor(){super(...arguments);this.personal="";this.door=new J(this,()=>this.fetchDoor("/v1/coalition/door"));this.invite=async()=>{let{invitations:o}=await x("/v1/invitations",{token:this.context.seat.token,body:{kind:"member",count:1}});this.personal=o[0]?.link??""};this.replace=async()=>{confirm("Replace the code? The old code and link stop working. Those who have joined stay.")&&(this.door.value=await this.fetchDoor("/v1/room/code",{}))}}async fetchDoor(o,n){let{seat:s}=this.context,r=await x(o,{token:s.token,body:n});return I(Object.assign(s,{code:r.code})),r}render(){let{context:o}=this;return this.door.render(({code:n,link:s})=>i`<div class="stack tight">
      ${gt("Link to the room",$o(s),"primary")}${et($o(s))}
      <small class="muted">Anybody with this link or the code <strong class="short-code">${n}</strong> can join,
        until the event is over.</small>
      <details><summary>More ways to invite, and a QR code</summary><div class="stack tight">
        ${Un($o(s),"QR code of the room's link")}
        ${this.personal?gt("Link for one person",$o(this.personal)):a}${o.actions.error("invite")}
        <div class="actions">${_(o,"invite","Make a link for one person",this.invite)}${_(o,"invite","Replace the code",this.replace)}</div></div></details>
    </div>`)}};u([g({attribute:!1})],tt.prototype,"context",2),u([b()],tt.prototype,"personal",2),tt=u([w("dd-room-share")],tt);var ka={open:"",wanted:"signed up",proposed:"not confirmed",agreed:"",done:"done"};function xa(e,t){let o=e.needs.find(({id:r})=>r===t.need_id),n=o?.recheck?Ht(o):ka[t.state],s=t.booked?` for ${be(t.booked)}`:"";return`${We(t)}${s}${n&&` (${n})`}`}function Ta(e,t){let o=[..._t(t).map(s=>xa(e,s)),Pt(t).toLowerCase()].filter(Boolean),n=lt(e,t).flatMap(s=>{let r=mt(e,s);if(!r?.text||r.draft)return[];let l=t.places.length>1&&t.places.find(({need_id:m})=>m===s.id)?.name;return(l?`${l}: ${r.text}`:r.text).split(`
`)});return[`- ${K(t,be)}: ${o.join(", ")}`,...n.map(s=>`  ${s}`)]}function mn(e){let t=It(e.overview).map(([s,r,l])=>`${s}${l>r.length?` (${l})`:""}: ${r.join(", ")}`),o=e.overview.guest_note;return[...o?[`${Nt(o)}: ${o.text.replaceAll(`
`,`
  `)}`]:[],...t,"",...e.overview.jobs.flatMap(s=>Ta(e,s))].join(`
`).trimEnd()}var dn=({overview:e})=>e.when!==null&&e.state!=="choosing";function kr(e){let{overview:t}=e;return[e.ended==="cancelled"?`Cancelled: ${t.title}`:t.title,`When: ${ye(t,be)}${te(t)&&!dn(e)?" (not confirmed)":""}`,...t.place?[`Where: ${t.place}`]:[],mn(e)].join(`
`)}var Ca=75,Tr=36e5,ja=24*Tr,ko=e=>e.toWellFormed().replace(/[\\;,]/g,"\\$&").replace(/\r\n|[\r\n\u2028\u2029]/g,"\\n").replace(/[^\P{Cc}\t]/gu,"");function Sa(e){let t=new TextEncoder,[o,n]=["",0];for(let s of e){let r=t.encode(s).length;n+r>Ca&&([o,n]=[`${o}\r
 `,1]),o+=s,n+=r}return`${o}\r
`}var xo=e=>new Date(e).toISOString().replace(/[-:]|\.\d+/g,"");function Ra(e){let t=it(e);if(!e.all_day)return[`DTSTART:${xo(e.start)}`,`DTEND:${xo(t??Date.parse(e.start)+Tr)}`];let o=(n,s=0)=>xo(Date.parse(n.slice(0,10))+s).slice(0,8);return[`DTSTART;VALUE=DATE:${o(e.start)}`,`DTEND;VALUE=DATE:${o(t??e.start,ja)}`]}var Aa=(e,t)=>[...t.zone?[be(t)]:[],...t.all_day||it(t)?[]:["No end was given, so this entry lasts an hour."],mn(e)].join(`
`),xr=e=>e?"CONFIRMED":"TENTATIVE";function Oa(e){let{title:t,jobs:o,you:n}=e.overview,s=te(e.overview),r=s&&e.when.suggested?{...s,end:s.start}:s,l=o.flatMap(d=>{let c=d.places.find(({seat:f})=>f===n.seat);if(!d.time||!(c||d.everybody))return[];let p=c?c.state==="agreed"||c.state==="done":Ft(e,d);return[{job:d.id,title:d.title,time:d.time,status:xr(p)}]}),m=dn(e)&&q(e)?.coming!=="no";return[...r?[{job:"",title:t,time:r,status:xr(m)}]:[],...l]}function cn(e){let t=Oa(e),o=(e.mine.dated??[]).filter(n=>!t.some(({job:s})=>s===n.job));return[...t,...o.map(n=>({...n,status:"CANCELLED"}))]}function Cr(e,t,o,n=0){let s=t.ended==="cancelled",{title:r,place:l}=t.overview,m=cn(t).flatMap(({job:c,title:p,time:f,status:y})=>["BEGIN:VEVENT",`UID:${ko(c?`${e}-${c}`:e)}@deliberd`,`DTSTAMP:${xo(o)}`,`SEQUENCE:${t.when.revision+n+(s?1:0)}`,...Ra(f),`STATUS:${s?"CANCELLED":y}`,`SUMMARY:${ko(c?`${p} (${r})`:r)}`,...l?[`LOCATION:${ko(l)}`]:[],`DESCRIPTION:${ko(Aa(t,f))}`,"END:VEVENT"]);return m.length===0?void 0:["BEGIN:VCALENDAR","VERSION:2.0","PRODID:-//deliberd//Rooms//EN",...m,"END:VCALENDAR"].map(Sa).join("")}var Ea=e=>i`<small class="muted">${e?"Only the dates of your own jobs go into your calendar.":"You have no job with a date, so there is nothing to add to your calendar."}</small>`;function jr(e){let{room:t,seat:o}=e,n=cn(t).length>0;if(!n&&t.overview.times.length>0&&t.phase!=="ended")return a;let s=kr(t),r=t.title.match(/[\p{L}\p{M}\p{N}]+/gu)?.join("-")??"plan",l=()=>Cr(o.room,t,Date.now(),vs(e))??"";return S("Take it with you",i`<div class="stack tight copyable">
    <textarea class="summary" readonly aria-label="Summary" rows="2" .value=${s}></textarea>
    <div class="actions"><button @click=${ft}>Copy for a chat</button>
      ${n?i`<button @click=${()=>Tt(`${r}.ics`,l(),"text/calendar;charset=utf-8")}>Add to calendar</button>`:a}</div>
    ${Do(t.overview)?Ea(n):a}</div>`)}var Da=(e,t)=>i`<li>${zt(e,t.seat)}<div class="bubble">
  <div class="row"><strong>${P(e,t.seat)}</strong>${t.by==="agent"?L("Agent","accent"):a}<span class="muted">${Ve(t.at)}</span></div>
  <p class="prose">${j(t.text)}</p></div></li>`,Na=({policy:e,explain:t})=>e===fo?go():R("warn","This was not sent",h(t)),he=class extends ${constructor(){super(...arguments);this.words="";this.dismissedAdvice="";this.actions=new B(this);this.lastSent="";this.send=this.actions.submit("say",async o=>{let{room:n,seat:s}=this.context;this.stopped=this.suggestion=void 0,this.lastSent=H(500,"The message",this.words.trim());let r={text:this.lastSent,via:this.via,share:o.has("share")||void 0};this.stopped=(await x("/v1/room/say",{token:s.token,body:r})).stopped,!this.stopped&&([this.words,this.via]=["",void 0],n.model&&Re(n)&&this.suggest(this.lastSent))});this.take=({detail:o})=>{[this.words,this.via]=[o.words,o.via],this.querySelector("[name=text]")?.focus()}}updated(){let[o,n]=[this.querySelector(".talk"),this.context.room.talk.at(-1)?.id];o&&this.lastShown!==n&&(o.scrollTop=o.scrollHeight),this.lastShown=n}async suggest(o){let n=await x("/v1/room/suggest",{token:this.context.seat.token,body:{text:o}}).catch(()=>{});o===this.lastSent&&(this.suggestion=n?.suggestion)}render(){let{room:o}=this.context,n=o.talk.filter(s=>!s.automatic);return o.phase==="ended"&&n.length===0?a:S("Chat",i`
      ${n.length>0?i`<div class="talk" role="log" aria-label="Messages" tabindex="0"><ul>${n.map(s=>Da(o,s))}</ul></div>`:a}
      ${o.phase==="ended"?a:this.renderForm(o)}`,o.phase==="ended"?void 0:i`<span class="muted">Messages never change the plan</span>`)}renderForm(o){let n=this.actions.busy("say");return i`<form class="stack tight" @submit=${this.send}>
      <div class="link-field"><label>Message to the room
        <input name="text" required autocomplete="off" ?readonly=${n} .value=${U(this.words)} @input=${s=>this.words=s.target.value} /></label>
        <button ?disabled=${n}>Send</button></div>
      <div class="actions"><dd-room-reader .token=${this.context.seat.token} .voice=${o.voice} .photo=${o.photo} @reading=${this.take}></dd-room-reader></div>
      ${this.stopped?Na(this.stopped):a}${this.actions.error("say")}
      ${this.suggestion?this.renderSuggestion(this.suggestion,"your message"):this.renderAdvice()}
    </form>`}renderAdvice(){let{advice:o}=this.context.room.mine;return!o||JSON.stringify(o)===this.dismissedAdvice?a:this.renderSuggestion(o,"the room's talk")}renderSuggestion(o,n){let{context:s}=this,r=()=>{this.suggestion=void 0,this.dismissedAdvice=JSON.stringify(o)},l=async()=>{o.want==="times"?s.show(T(s.room)?"changes":"answers"):await k(s,"/v1/room/job",{need_id:o.need_id,want:o.want}),r()},m=o.want==="times"?"change your times":i`${o.want==="take"?"take":"turn down"} “${j(Bt(s.room,o.need_id))}”`;return R("accent",i`Do you want to ${m}?`,i`<div class="stack tight">An AI model guessed this from ${n}. Nothing has changed yet.
      <div class="actions">${_(s,"suggestion","Yes, change it",l)}<button type="button" @click=${r}>No, just chatting</button></div>
      ${s.actions.error("suggestion")}</div>`)}};u([g({attribute:!1})],he.prototype,"context",2),u([b()],he.prototype,"words",2),u([b()],he.prototype,"stopped",2),u([b()],he.prototype,"suggestion",2),u([b()],he.prototype,"dismissedAdvice",2),he=u([w("dd-room-talk")],he);var pn=matchMedia("(max-width: 50rem)"),Pe=class extends ${constructor(){super(...arguments);this.panel="";this.companyWanted=!1;this.feed=new ho(this,()=>this.seat.token);this.actions=new B(this);this.settle=new Pn(this);this.redraw=()=>this.requestUpdate()}connectedCallback(){super.connectedCallback(),this.unwatch=bn(this.redraw),pn.addEventListener("change",this.redraw)}disconnectedCallback(){super.disconnectedCallback(),this.unwatch?.(),pn.removeEventListener("change",this.redraw)}willUpdate(){this.settle.watch(bs(this.feed.state?.room))}updated(o){let n=this.feed.state?.room;if(!n?.overview)return;let s={goal:n.title,name:$e(n)?.label};(this.seat.goal!==s.goal||this.seat.name!==s.name)&&I(Object.assign(this.seat,s)),In(this,sn(n)?`Your turn: ${n.title}`:n.title),o.has("panel")&&this.updateComplete.then(()=>this.querySelector("[data-panel]")?.focus())}render(){let{seat:o,actions:n,panel:s,feed:{state:r,error:l}}=this,m=c=>{(c||this.panel===s)&&(this.panel=c)},d=ee(j(o.goal??"Room"));return le(l)===401||r&&!r.room?i`${d}${R("warn","This link no longer opens the room","You have left or were removed, the organizer has made you a new link, or the room ended a while ago. Ask the organizer.")}${Qo(o)}`:r?.room?this.renderRoom({room:r.room,state:r,seat:o,actions:n,panel:s,show:m,armed:this.settle.armed,door:pn.matches?"compact":"wide"}):i`${d}${l?Rn(l):a}${Sn("Opening the room\u2026")}`}renderRoom(o){let{room:n}=o,s=T(n)?i`<dd-room-share .context=${o}></dd-room-share>`:void 0,r=n.begin.can&&(n.open_ended||n.begin.open_seats>0),l=i`<dd-room-return .context=${o} @saved=${this.redraw}></dd-room-return>`,m=T(n)&&!this.seat.linkSaved&&n.begin.can,d=T(n)&&pe(n)&&n.seats.every(({you:f,state:y})=>f||y==="open"),c=d&&!this.companyWanted,p=i`
      ${d?i`<button aria-expanded=${!c}
        @click=${()=>this.companyWanted=c}>People and chat</button>`:a}
      <dd-room-people ?hidden=${c} .context=${o}></dd-room-people>
      <dd-room-talk ?hidden=${c} .context=${o}></dd-room-talk>`;return i`${ee(j(n.title),i`You are ${P(n,n.mine.seat)}`)}${br(n)}${this.renderConnection()}
      <div class="room-columns">
        <div class="stack">
          ${s&&r?S("Invite the others",s):a}${m?l:a}
          ${Ms(o)}${Hs(o)}${gr(o)}${Us(o)}
          ${ue(o)?i`<dd-room-answer .context=${o}></dd-room-answer>`:a}
          ${ws(o)}${sr(o)}
          ${vr(o)}${nr(o)}${ue(o)?a:jr(o)}
        </div>
        <div class="stack">
          ${T(n)&&!m?l:a}
          ${p}
          ${T(n)?a:l}
          ${Bs(o)}${Ns(o)}${Os(o)}
          ${s&&!r?N("Invite somebody else",s):a}${Es(o,[...this.feed.surfaces.values()])}${Fs(o)}
        </div>
      </div>`}renderConnection(){let{online:o,origin:n}=ve();return!o||this.feed.error?R("warn","Reconnecting","The room may be out of date. Nothing that you have sent is lost."):n===vn?a:i`<p class="muted moved">The page has moved to another server. If a reload fails, <a href=${Le(this.seat,n)}>open the room at ${new URL(n).host}</a>.</p>`}};u([g({attribute:!1})],Pe.prototype,"seat",2),u([b()],Pe.prototype,"panel",2),u([b()],Pe.prototype,"companyWanted",2),Pe=u([w("dd-room")],Pe);var un=Ie`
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
`;var Sr=Ie`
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
`;document.adoptedStyleSheets.push(...[Io,Sr].flatMap(({styleSheet:e})=>e??[]));un.styleSheet&&document.adoptedStyleSheets.push(un.styleSheet);Promise.allSettled([yn(),Wn()]);var Wv=()=>i`<dd-room-lobby></dd-room-lobby>`,zv=e=>i`<dd-room-join .code=${e}></dd-room-join>`,Rr=e=>x("/v1/rooms",{token:e}).then(()=>"none",le);async function _a(e){let t=rt(e.room,e.participant);return t?t.token!==e.token&&await Rr(t.token)===401&&await Rr(e.token)==="none"?I({...t,token:e.token}):t:I(e)}async function Uv(e,t,o){let[n,s]=[o.get("token"),o.get("host")],r=n&&s?await _a({room:e,participant:t,token:n,hostKey:s,linkSaved:!0}):rt(e,t);return r&&n&&z(V(r),!0),r?i`<dd-room .seat=${r}></dd-room>`:o.has("twice")?i`${ee("Get back in")}${So("key","Your second place is free again",i`<p>Use the browser in which you first joined, or open “Your own link” if you saved it there.</p><p>If you have neither, ask the organizer to make you a new link, under People.</p>`)}`:i`${ee("Room")}${Yt(se().filter(l=>l.room===e))}${So("key","This address works only in the browser that joined",i`<p>${Ut}</p><p>New here? Ask for the room's link or code, and <a href="#/rooms">join with it</a>.</p>`)}`}export{zv as joinPage,Wv as lobbyPage,Uv as roomPage};
