import{a as _n}from"./chunk-ICAHFONQ.js";import{a as Tn}from"./chunk-HY56QKAW.js";import{d as bo,f as bn,g as wn,h as ut,i as $n}from"./chunk-IMHNKWNW.js";import{A as De,B as K,C as An,D as En,E as he,F as wo,G as wt,H as _e,a as jn,b as Sn,c as ie,d as gt,e as x,f as Rn,g as vt,h as Ze,i as te,j as _,k as yt,l as Ee,m as U,o as we,u as J,v as y,w as Y,x as Oe,y as bt,z as R}from"./chunk-564O52Y7.js";import{a as yn,b as Cn}from"./chunk-CHLR3SY2.js";import{b as yo}from"./chunk-MOB6DA4P.js";import{a as cn,b as pn}from"./chunk-KWDH32HF.js";import{a as L}from"./chunk-7LTOMD5K.js";import{D as go,d as M,ea as W,h as sn,i as re,j as rn,l as mt,m as an,p as ct,t as ln,u as pt,w as dn,x as fo,y as mn}from"./chunk-V667GWF6.js";import{a as dt}from"./chunk-PUV56M67.js";import{a as On,b as Dn}from"./chunk-R2KWZYAE.js";import{a as O}from"./chunk-VSZTZLZN.js";import{a as vn}from"./chunk-V32FL5F2.js";import{b as ft}from"./chunk-NXQYB637.js";import{b as on,c as nn,k as z}from"./chunk-6EMLPBHQ.js";import{a as ht,c as B,d as Qe,f as hn,g as Ge,j as kn,k as xn}from"./chunk-66ZHKIMV.js";import{A as k,a as p,b as Ae,c as i,e as tn,f as a,h as w,i as g,j as b,k as q,n as u,o as C,p as $,q as V,r as T,u as F,v as un,w as vo,x as fn,y as A,z as gn}from"./chunk-RXPSTJXB.js";var rr=matchMedia("(prefers-reduced-motion: reduce)"),$o=class extends nn{render(t){return this.shown=t,tn}update({element:t},[o]){return this.shown!==void 0&&this.shown!==o&&!rr.matches&&t.animate({boxShadow:["0 0 0 0 currentcolor","0 0 0 0.6rem transparent"]},900),this.render(o)}},$t=on($o);var oe=(e,t)=>e.seats.find(o=>o.seat===t),Xe=e=>oe(e,e.mine.seat),ne=(e,t)=>oe(e,t)?.label||(t==="host"?"The room":"A guest"),kt=e=>e.seats.find(({owner:t})=>t)?.label??"the organizer",et=e=>e.seats.filter(({state:t,removed:o})=>!["open","left"].includes(t)&&!o),ko=e=>et(e).filter(({kind:t,state:o})=>["person","agent"].includes(t)&&o!=="late"),tt=({overview:e})=>e.people.find(({seat:t})=>t===e.you.seat),$e=e=>e.phase!=="ended"&&ko(e).some(({you:t})=>t),ae=e=>$e(e)||e.phase!=="ended"&&e.upgraded&&!!tt(e),S=e=>e.phase!=="ended"&&Xe(e)?.owner===!0,se=e=>e.needs.filter(({status:t})=>t!=="replaced"),ot=(e,t)=>e.needs.find(({id:o})=>o===t)?.title??"Another job",xt=(e,t)=>oe(e,t.assignee)?.kind==="helper",Ne=(e,t)=>t.places.flatMap(({need_id:o})=>e.needs.find(({id:n})=>n===o)??[]),Pe=(e,t)=>e.mine.asks.filter(({kind:o,subject:n})=>o==="plan"&&t.parts.includes(n)),xo=e=>e.phase==="gather"&&e.begin.can?e.begin.open_seats:e.seats.filter(({state:t})=>t==="open").length,Ie=e=>e.plans.filter(t=>e.phase==="decide"||Pe(e,t).length>0),Co=(e,t)=>t?.jobs.find(({need_id:o})=>o===e.id)?.seat||e.assignee,nt=(e,t)=>e.results.findLast(o=>o.need_id===t.id&&!o.replaced_by),Ct=e=>`${e.status==="done"?"done":"note written"} for the earlier date, not checked yet`,Tt=e=>e.phase==="ended"||!["set","none"].includes(e.when.state)?[]:se(e).filter(({recheck:t,assignee:o,status:n})=>t&&o===e.mine.seat&&["committed","done"].includes(n)),jt=e=>e.some(({id:t},o)=>t!==`s${o+1}`),St=e=>e.slots.map(t=>e.when.suggested?{...t,end:void 0}:t);var ue=(e,t,o)=>i`<div class="turn">${T(e,t,o)}</div>`,D=(e,t)=>i`<details class="card fold"><summary>${e}</summary><div class="card-body">${t}</div></details>`,Me=(e,t,o,n="What the organizer first wrote")=>t===e?a:i`<details class="inset" ?open=${!o&&t.length<=200}><summary>${n}</summary><p class="prose">${$(t)}</p></details>`,P=(e,t)=>u(ne(e,t)),Rt=(e,t)=>u(Qe(t.map(o=>ne(e,o))));function Nn(e){let t=e.vocabulary?.need??"job";return u(Ge(typeof t!="string"?t.other:/\s.*\s|s$/.test(t)?t:`${t}s`))}var Pn=({room:e})=>e.phase!=="ended"&&e.plans.length===0,In=e=>hn(e*6e4),Be=e=>Date.parse(e)?kn(Date.parse(e)):a,ir={done:"good",seated:"good",confirmed:"good",held:"accent",tested:"warn",failed:"bad",error:"bad"},G=(e,t=ir[e]??"neutral")=>i`<span class="badge ${t}" ${$t(e)}>${u(Ge(e))}</span>`;function At(e,t){let o=e.seats.findIndex(s=>s.seat===t),n=t?/[\p{L}\p{N}]/u.exec(ne(e,t))?.[0].toUpperCase()??"?":"";return i`<span class="face ${t?["accent","good","warn","bad"][o%4]??"neutral":"neutral vacant"}" aria-hidden="true" data-initial=${n}></span>`}var j=({seat:e},t,o={})=>Rn(t,e.token,o),N=({actions:e},t,o,n,{style:s="",about:r,disabled:l}={})=>i`<button type="button" class=${s} aria-description=${r||a} ?disabled=${l||e.busy(t)} @click=${()=>{e.run(t,n)}}>${o}</button>`,H=(e,t,o,n,s,r)=>N(e,t,o,()=>j(e,n,s).then(()=>e.show("")),r),I=(e,t,o,{style:n="",about:s}={})=>i`<button type="button" class=${n} aria-description=${s||a} aria-expanded=${t?e.panel===t:a}
    @click=${()=>e.show(e.panel===t?"":t)}>${o}</button>`;function ke(e,t,o,n){let{actions:s,panel:r}=e,l=`panel ${r}`,d=s.submit(l,async(m,c)=>{await n(m,c),e.show("")});return i`<form class="stack tight" aria-label=${t} tabindex="-1" data-panel @submit=${d}>
    ${o}${s.error(l)}
    <div class="actions"><button class="primary" ?disabled=${s.busy(l)}>${t}</button>
      ${I(e,"","Cancel")}</div></form>`}var Et={yes:"Yes",if_need_be:"If need be",no:"No"},fe=({when:e,times:t})=>e??(t.length===1?t[0]:void 0);function ge(e){let t=fe(e);return t?R(t):e.times.length===0?"No fixed time":"Time not chosen yet"}var Le=e=>e.places.filter(({state:t})=>t==="open"),Ot=e=>e.places.filter(({state:t})=>t!=="open"),Fe=(e,t)=>e.places.some(({seat:o,state:n})=>o===t&&n!=="done"),Je=e=>e.name||"Somebody else";function Dt(e){if(e.everybody)return"Everybody";let t=Le(e).length;return t===0?"":e.places.length===1?"Nobody yet":`${t} of ${e.places.length} places free`}function _t(e){let t=fe(e),o={yes:"Coming",if_need_be:"If need be",no:"Cannot come",unknown:t?"Answered privately":"People",silent:"No answer yet"},n=({coming:s,times:r,answered:l})=>s||t&&r[t.id]||(l?"unknown":"silent");return Object.entries(o).flatMap(([s,r])=>{let l=e.people.filter(d=>n(d)===s).map(({name:d})=>d);return l.length>0?[[r,l]]:[]})}var To=Ae`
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
`;var ar={yes:["good","\u2713"],if_need_be:["warn","(\u2713)"],no:["bad","\u2715"]},lr=({you:e},t,o)=>(t.seat===e.seat?e:t).times[o.id];function dr(e,t){let o=e.people.map(r=>lr(e,r,t)),n=o.filter(r=>r==="yes").length,s=o.filter(r=>r==="if_need_be").length;return{time:t,answers:o,yes:n,maybe:s,rank:(n+s)*(o.length+1)+n}}function mr(e){let[t,o]=e?ar[e]:["neutral","?"];return i`<td><span class="vote ${t}" data-sign=${o} aria-hidden="true"></span>
    <span class="sr-only">${e?Et[e]:"Not known"}</span></td>`}function jo(e,t){let{people:o,times:n}=e;if(n.length===0)return a;let s=n.map(m=>dr(e,m)),r=Math.max(...s.map(({rank:m})=>m)),l=s.some(({rank:m})=>m<r),d=({time:m,answers:c,yes:h,maybe:f,rank:v})=>i`<tr>
    <th scope="row"><div><span>${R(m)}
      <small>${h} yes${f>0?`, ${f} if need be`:""}
        ${l&&v===r?i`<span class="badge good">Best</span>`:a}</small></span>
      ${t?.(m)}</div></th>
    ${c.map(mr)}</tr>`;return i`<div class="poll" role="group" aria-label="Who can come when" tabindex="0"><table>
      <thead class=${o.length>3?"crowded":""}><tr><th scope="col">Time</th>
        ${o.map(({name:m})=>i`<th scope="col"><span title=${C(m)}>${u(m)}</span></th>`)}
      </tr></thead>
      <tbody>${O(s,({time:m})=>m.id,d)}</tbody></table></div>
    <small class="muted" aria-hidden="true">✓ yes · (✓) if need be · ✕ no · ? not known</small>`}var cr={open:a,wanted:i`<small>signed up</small>`,proposed:i`<small>proposed</small>`,agreed:i`<span class="good toned" title="Confirmed">${q("check")}<span class="sr-only">Confirmed</span></span>`,done:F("Done","good")};function pr(e,t,o){let n=o?.state===e.state&&!e.booked,s=i`${u(Je(e))}${e.seat&&e.seat===t?" (you)":""}`;return i`<span class="taken"><span><span class="holder">${s}</span>${n?",":""}</span>
    ${n?a:cr[e.state]}
    ${e.booked?i`<small>for ${R(e.booked)}</small>`:a}</span>`}function So(e,t){let o=Ot(e),n=t===void 0?[]:o.map((r,l)=>pr(r,t,o[l+1])),s=Dt(e)||n.length===0&&"Taken";return i`${e.time?i`<div class="muted">${R(e.time)}</div>`:a}
    <div class="holders">${n}${s?i`<span class="muted">${n.length>0?"\xB7 ":""}${s}</span>`:a}</div>`}function st(e,t,o){return e.length===0?a:i`<ul class="job-list" aria-label="Who does what">${O(e,({id:s})=>s,s=>i`<li aria-label=${C(s.title)}>
    <div><div class="job"><strong>${$(s.title)}</strong></div>${So(s,t)}</div>
    ${o?.(s)}</li>`)}</ul>`}var Ro=e=>i`<div class="event">
  <p class="when">${q("clock")}${ge(e)}</p>
  ${e.place?i`<p class="where">${q("pin")}${$(e.place)}</p>`:a}</div>`,hr=e=>i`<div class="attendance">
  ${_t(e).map(([t,o])=>i`<p>
    <span class="muted">${t}${o.length>3?` (${o.length})`:""}:</span>
    ${o.map((n,s)=>[s>0?", ":"",u(n)])}</p>`)}</div>`;function Mn(e,t={}){let{jobs:o,notes:n,state:s,you:r}=e,l=i`${Ro(e)}${t.belowTime}
    ${t.jobs??st(o,r.seat,t.afterJob)}
    ${n.map(d=>i`<p class="plan-note">${$(d)}</p>`)}
    ${hr(e)}${t.footer}`;return T("The plan",l,s==="deciding"?F("Not agreed yet","warn"):void 0)}var Bn="/v1/room/passphrase",rt=class extends k{constructor(){super(...arguments);this.token="";this.actions=new J(this);this.stored=new L(this,()=>x(Bn,{token:this.token}));this.save=this.actions.submit("store",async(o,n)=>{await this.store(y(o,"passphrase")),n.reset()})}async store(o){await x(Bn,{token:this.token,body:{passphrase:o}}),this.stored.reload()}render(){let o=this.stored.value?.set,n=this.actions.busy("store");return i`<form class="stack tight" @submit=${this.save}>
      ${o?A("good","Your passphrase is set","In any browser, open the link that you send to guests, and choose \u201CI am the organizer\u201D."):a}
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
    </form>`}};p([g({attribute:!1})],rt.prototype,"token",2),rt=p([w("dd-room-passphrase")],rt);var it=class extends k{constructor(){super(...arguments);this.code="";this.actions=new J(this);this.restore=this.actions.submit("restore",async o=>{let n={code:this.code,passphrase:y(o,"passphrase")},s=Ee(await x("/v1/door/owner",{body:n})),r=Ze(s.room,s.participant);W(U(_({...s,...r,token:s.token,code:this.code,linkSaved:!0})),!0)})}render(){return D("I am the organizer",i`<form class="stack" @submit=${this.restore}>
      <label>Passphrase<input name="passphrase" type="password" required autocomplete="off" />
        <small>The one that you chose for this room.</small></label>
      ${this.actions.error("restore")}
      <div class="actions"><button ?disabled=${this.actions.busy("restore")}>Open my room</button></div>
    </form>`)}};p([g()],it.prototype,"code",2),it=p([w("dd-room-organizer")],it);var ur=16,Ln=(e="")=>e.replace(/[\s-]/g,"").toUpperCase(),Nt="Joined before? Open your own link, or use the browser in which you joined. If you have neither, the organizer can make you a new link.",Pt=e=>e.map(t=>T($(t.goal??"Your room"),i`<a class="button primary" href="#${U(t)}"><span>Continue${t.name?i` as ${u(t.name)}`:a}</span></a>`));function Fn({title:e,goal:t,slots:o,when:n,place:s,job_list:r=[]}){let l=n||o.length<2?[]:o.map(d=>i`<li>${R(d)}</li>`);return i`${Ro({when:n,place:s,times:o})}
    ${l.length>0?i`<ul class="bullets" aria-label="Times to choose from">${l}</ul>`:a}
    ${st(r)}${Me(e,t,jt(o))}`}function Jn({coming:e,filled:t,seats:o,open_ended:n}){let s=n||t>=o?`${t} joined`:`${t} of ${o} joined`;return i`<span class="muted">${e>0?`${e} coming`:s}</span>`}var at=class extends k{constructor(){super(...arguments);this.code="";this.actions=new J(this);this.door=new L(this,async()=>this.code.length>ur?null:x(`/v1/door/${encodeURIComponent(this.code)}`));this.key=jn();this.ownView=new L(this,async()=>{let o=te().find(n=>this.joinedHere(n))?.token;return o?x("/v1/room/overview",{token:o}):null})}joinedHere(o){return Ln(o.code)===Ln(this.code)}async join(o,n){let s=y(n,"name"),r=o?{code:this.code,role:y(n,"role")||o.roles[0]?.id,display_name:s}:{invitation:this.code,display_name:s},l=await x(o?"/v1/door/join":"/v1/invitations/accept",{body:r,key:this.key});W(U(_({...Ee(l),goal:o?.title,name:s,typedName:s,code:this.code})),!0)}render(){let{value:o,error:n}=this.door,s=te().filter(h=>h.room===o?.coalition_id||this.joinedHere(h)),r=ie(n)===404||ie(this.actions.failure("join"))===404||o?.open===!1,l=this.door.render(h=>this.renderForm(h)),d=o?i`<dd-room-organizer .code=${this.code}></dd-room-organizer>`:a,m=i`${d}<p><a href="#/rooms">Use another code, or start a room</a></p>`,c=o?T("The event",Fn(o),Jn(o)):a;if(s.length>0){let h=r||o===void 0?a:D("Join as somebody else",l),f=this.ownView.value,v=f?.state==="ended"?A("warn",f.headline,"You can still read the room."):a;return i`${V("Welcome back")}${v}${Pt(s)}${c}${h}${m}`}if(r){let h=o?"The event is over, or the room takes no more people.":"The event was cancelled or is over, or the code is wrong or was replaced. Ask the organizer before you go.";return i`${V(o?$(o.title):"Join a room")}${c}
        ${A("warn","Nobody new can join with this link",i`<p>${h}</p><p>${Nt}</p>`)}
        ${Pt(te())}${m}`}return i`${V(o?$(o.title):"Join a room","You need no account.")}
      ${T("You are invited",i`${o?Fn(o):a}${l}`,o?Jn(o):void 0)}
      <p class="muted">${Nt}</p>${m}`}renderForm(o){let n=this.actions.busy("join");return i`<form class="stack" @submit=${this.actions.submit("join",s=>this.join(o,s))}>
      <label>Your name<input name="name" required maxlength="40" autocomplete="given-name" /></label>
      ${o&&o.roles.length>1?i`<label>Your role<select name="role">${o.roles.map(s=>i`<option value=${s.id}>${C(s.label)}</option>`)}</select></label>`:a}
      ${this.actions.error("join")}
      <button class="primary" ?disabled=${n}>${n?"Joining\u2026":"Join the room"}</button>
      <p class="muted">Next you say whether you can come. Whoever runs this server holds your key, and could sign for you
        or read your private answers. Those are erased when the room ends. Your name and messages are kept longer.</p>
    </form>`}};p([g()],at.prototype,"code",2),at=p([w("dd-room-join")],at);function Z(e){let t=e?En(e):{day:"",hour:"",allDay:!1,lastDay:"",lastHour:""},o={...t,lastDay:t.day,ends:!0};return wo(t.day,t.lastDay)===1&&wt(o)?o:{...t,ends:t.lastDay!==""}}var It=([e,...t])=>e&&t.every(({day:o})=>o===e.day)?e.day:"";function xe(e,t){let o=Math.max(0,wo(e.day,e.lastDay)||0);return{...e,day:t,lastDay:e.ends?he(t,o):""}}function Mt(e,t,o=a){let n=d=>d.target,s=(d,m,c)=>{let h=m==="date"&&(c==="lastDay"||!e.ends)?K():a,f=E=>t(c==="day"?xe(e,E):{...e,[c]:E}),v=c==="lastDay"&&wt(e)?he(e.day,1):e[c];return m==="time"&&e.allDay?a:i`<label>${d}
      <input type=${m} required min=${h} .value=${z(v)}
        @input=${E=>f(n(E).value)} /></label>`},r=()=>t({...e,ends:!e.ends,lastDay:e.ends?"":e.day,lastHour:""}),l=i`<div class="pair">${s("Last day","date","lastDay")}${s("Ends at","time","lastHour")}</div>`;return i`
    <div class="pair">${s("Day","date","day")}${s("Time","time","hour")}</div>
    ${e.ends?l:a}
    ${wt(e)?i`<small class="muted">It ends on the next day.</small>`:a}
    <div class="row">
      <label class="choice grow"><input type="checkbox" .checked=${e.allDay}
        @change=${d=>t({...e,allDay:n(d).checked})} />All day</label>
      <button type="button" class="small" @click=${r}>${e.ends?"No end":"Add an end"}</button>
      ${o}
    </div>`}var fr=500,gr=48,Bt=0,vr=[1,Bt,...Array.from({length:gr-1},(e,t)=>t+2)],yr=e=>e===Bt?"Everybody":e===1?"1 person":`${e} people`,X=class extends k{constructor(){super(...arguments);this.buttons=a;this.eventDay=()=>"";this.name="";this.places=1;this.toggleTime=()=>{let o=this.time?Z(this.time):{...Z(),day:this.eventDay()};this.row=this.row?void 0:o,this.time=void 0}}get value(){let o=Y(fr,"A job's name",this.name.trim());if(!o)throw new Error("A job has no name. Say what needs doing.");let n=this.places===Bt?{everybody:!0}:{places:this.places};return{title:o,...n,time:this.row?_e(this.row):this.time}}willUpdate(o){if(!o.has("job"))return;let n=this.job?.time;this.name=this.job?.title??"",this.places=this.job?.everybody?Bt:this.job?.places||1,this.time=n&&{start:n.start,end:n.end,all_day:n.all_day},this.row=void 0}render(){let o=s=>s.target.value,n=s=>i`<option value=${s} .selected=${s===this.places}>${yr(s)}</option>`;return i`<div class="stack tight">
      <div class="job-fields">
        <label>What needs doing
          <input required autocomplete="off" .value=${this.name}
            @input=${s=>this.name=o(s)} /></label>
        <label>Who
          <select @change=${s=>this.places=Number(o(s))}>${vr.map(n)}</select>
        </label>
      </div>
      ${this.row?Mt(this.row,s=>this.row=s):a}
      ${this.time?i`<strong>${R(this.time)}</strong>`:a}
      <div class="row">
        <button type="button" class="small" @click=${this.toggleTime}>
          ${this.row?"No time of its own":this.time?"Change its time":"Give it its own time"}
        </button>
        ${this.buttons}
      </div>
    </div>`}};p([g({attribute:!1,hasChanged:(o,n)=>JSON.stringify(o)!==JSON.stringify(n)})],X.prototype,"job",2),p([g({attribute:!1})],X.prototype,"buttons",2),p([g({attribute:!1})],X.prototype,"eventDay",2),p([b()],X.prototype,"name",2),p([b()],X.prototype,"places",2),p([b()],X.prototype,"time",2),p([b()],X.prototype,"row",2),X=p([w("dd-job-editor")],X);var Lt=e=>e.split(`
`).map(t=>t.replace(/^\s*[-*•](\s|$)/,"").trim()).filter(Boolean);function qn(e){let[,t,o]=/^([2-9]|1[0-2])(?: ?[x×] | (?=\p{L}{3,}$))(.+)$/u.exec(e)??[];return o?{title:o,places:Number(t)}:{title:e}}var ve=class extends k{constructor(){super(...arguments);this.given=[];this.jobs=[];this.typed="";this.eventDay=()=>this.closest("form")?.querySelector("dd-room-time-picker")?.day??"";this.expand=()=>{this.jobs=[...this.jobs,...Lt(this.typed).map(qn)],this.typed=""}}get value(){return[...[...this.querySelectorAll("dd-job-editor")].map(n=>n.value),...Lt(this.typed).map(qn)]}willUpdate(){this.hasUpdated||(this.jobs=this.given)}render(){let o=s=>i`<button type="button" class="small"
      @click=${()=>this.jobs=this.jobs.filter(r=>r!==s)}>Remove</button>`,n=this.jobs.filter(s=>s!==this.inRota);return i`<div class="stack tight">
      ${O(n,s=>s,(s,r)=>i`<div class="inset" role="group" aria-label="Job ${r+1}">
        <dd-job-editor .job=${s} .eventDay=${this.eventDay} .buttons=${o(s)}></dd-job-editor></div>`)}
      <label>Jobs to add, one on each line
        <textarea rows="2" .value=${z(this.typed)}
          @input=${s=>this.typed=s.target.value}></textarea>
        <small>“3x salad” is a job for three people. You can also add jobs later.</small></label>
      ${this.typed.trim()?i`<div class="actions">
        <button type="button" @click=${this.expand}>Set who and when for these</button></div>`:a}
    </div>`}};p([g({attribute:!1})],ve.prototype,"given",2),p([g({attribute:!1})],ve.prototype,"inRota",2),p([b()],ve.prototype,"jobs",2),p([b()],ve.prototype,"typed",2),ve=p([w("dd-draft-jobs")],ve);var br=365,Ft=e=>`${e.slice(0,8)}01`,Jt=(e,t)=>new Date(e).toLocaleDateString(void 0,{...t,timeZone:"UTC"});function wr(){return new Intl.Locale(new Intl.DateTimeFormat().resolvedOptions().locale).getWeekInfo?.().firstDay??1}var Ce=class extends k{constructor(){super(...arguments);this.chosen=[];this.month=""}willUpdate(){this.month||=Ft(this.chosen.toSorted()[0]??K())}render(){let{month:o}=this,n=he(K(),br),s=Ft(he(o,31)),r=(new Date(o).getUTCDay()-wr()+7)%7,l=Array.from({length:42},(m,c)=>he(o,c-r)),d=m=>{let c=this.chosen.includes(m);return i`<button type="button" class=${Ft(m)===o?"":"outside"}
        aria-label=${Jt(m,{dateStyle:"full"})} aria-pressed=${c}
        ?disabled=${!c&&(m<K()||m>n)}
        @click=${()=>this.toggle(m)}>${Jt(m,{day:"numeric"})}</button>`};return i`
      <div class="month-head">
        <button type="button" aria-label="Earlier month" ?disabled=${o<=K()}
          @click=${()=>this.month=Ft(he(o,-1))}>‹</button>
        <strong aria-live="polite">${Jt(o,{month:"long",year:"numeric"})}</strong>
        <button type="button" aria-label="Later month" ?disabled=${s>n}
          @click=${()=>this.month=s}>›</button>
      </div>
      <div class="month-days">
        ${l.slice(0,7).map(m=>i`<small aria-hidden="true">${Jt(m,{weekday:"short"})}</small>`)}
        ${l.map(d)}
      </div>`}};p([g({attribute:!1})],Ce.prototype,"chosen",2),p([g({attribute:!1})],Ce.prototype,"toggle",2),p([b()],Ce.prototype,"month",2),Ce=p([w("dd-room-month")],Ce);function Ao(e){let t=new Map;for(let o of e){let n=xe(o,K()),s=[n.allDay,n.hour,n.lastDay,n.lastHour].join(),r=new Set([...t.get(s)?.days??[],o.day]);t.set(s,{row:n,days:[...r].filter(Boolean)})}return[...t.values()]}var Hn=e=>e.flatMap(t=>t.days.map(o=>({repeat:t,row:xe(t.row,o)}))).sort((t,o)=>(t.row.day+t.row.hour).localeCompare(o.row.day+o.row.hour)),zn=e=>Hn(e).map(({row:t})=>t);function Wn(e){try{return R(_e(e))}catch{return R({start:e.day,all_day:!0})}}function $r(e,t,o){let n=r=>r.target,s=r=>t({...e,lastHour:r,ends:r!==""||e.lastDay>e.day});return i`
    ${e.allDay?a:i`<div class="pair">
      <label>Time<input type="time" required .value=${z(e.hour)}
        @input=${r=>t({...e,hour:n(r).value})} /></label>
      <label>Ends at (optional)<input type="time" ?required=${e.lastDay>e.day} .value=${z(e.lastHour)}
        @input=${r=>s(n(r).value)} /></label>
    </div>`}
    <div class="row">
      <label class="choice grow"><input type="checkbox" .checked=${e.allDay}
        @change=${r=>t({...e,allDay:n(r).checked})} />All day</label>
      ${o}
    </div>`}function Un(e,t,o){let n=[...new Set(e.flatMap(m=>m.days))],s=(m,c)=>({...m,days:m.days.filter(h=>h!==c)}),r=(m,...c)=>t(e.toSpliced(e.indexOf(m),1,...c)),l=m=>t(e.map(c=>n.includes(m)?s(c,m):{...c,days:[...c.days,m]})),d=()=>t([...e,{row:xe(Z(),K()),days:n}]);return i`
    <dd-room-month .chosen=${n} .toggle=${l}></dd-room-month>
    ${e.map((m,c)=>i`<div class="stack tight inset" role="group" aria-label="Hours ${c+1}">
      ${$r(m.row,h=>r(m,{...m,row:o(m.row,h)}),i`
        <button type="button" class="small" ?hidden=${e.length===1}
          @click=${()=>r(m)}>Remove</button>`)}
    </div>`)}
    <div class="actions"><button type="button" @click=${d}>${q("plus")}Add another time on these days</button></div>
    <ul class="picked" aria-label="Picked times">${Hn(e).map(({repeat:m,row:c})=>i`<li>
      <span class="grow">${Wn(c)}</span>
      <button type="button" class="small quiet" aria-label="Remove ${Wn(c)}"
        @click=${()=>r(m,s(m,c.day))}>${q("cross")}</button>
    </li>`)}</ul>`}var qt=12,kr=3,Yn=e=>`These are ${e} times, and a room takes up to ${qt}. Remove some.`,Q=class extends k{constructor(){super(...arguments);this.askHour=!1;this.minutes=0;this.rota=!1;this.otherwise=a;this.rows=[];this.none=!1;this.complete=(o,n)=>{if(!this.minutes||!n.hour||n.hour===o.hour)return n;let s=new Date(Date.parse(`1970-01-01T${n.hour}Z`)+this.minutes*6e4);return{...n,ends:!0,lastDay:n.day,lastHour:s.toISOString().slice(11,16)}};this.add=()=>this.rows=[...this.rows,xe(this.rows.at(-1)??Z(),"")]}get times(){if(this.none)return[];let o=this.picked;if(o.length===0)throw new Error("Tap at least one day in the calendar.");if(o.length>qt)throw new Error(Yn(o.length));return o.map(_e)}get day(){return this.none?"":It(this.picked)}get picked(){return this.repeats?zn(this.repeats):this.rows}willUpdate(){if(this.hasUpdated)return;let o=(this.given??[]).map(Z);this.showRows(o.map(n=>({...n,allDay:n.allDay&&(!this.askHour||n.ends)}))),(this.rota||o.length>kr)&&(this.repeats=Ao(this.rows)),this.none=this.given?.length===0}showRows(o){this.rows=o.length>0?o:[Z()],this.repeats=void 0}render(){let o=n=>this.none=n.target.checked;return i`<div class="stack tight">
      ${this.none?a:i`${this.repeats?this.renderCalendar(this.repeats):this.renderRows()}
        ${this.picked.length>1&&!this.rota?i`<small>This is a poll: one of these times is chosen.</small>`:a}
        <small class="muted">In your time zone, ${Oe().replaceAll("_"," ")}. The others see it in theirs.</small>`}
      ${this.rota?a:i`<label class="choice">
        <input type="checkbox" .checked=${this.none} @change=${o} />No fixed time</label>`}
      ${this.none?this.otherwise:a}</div>`}renderCalendar(o){let n=this.picked;return i`${Un(o,s=>this.repeats=s,this.complete)}
      ${n.length>qt?i`<small class="asked" role="status">${Yn(n.length)}</small>`:a}
      <div class="actions"><button type="button" @click=${()=>this.showRows(n)}>Edit them one by one</button></div>`}renderRows(){let{rows:o}=this;return i`
      ${o.map((n,s)=>i`<div class="stack tight inset" role="group" aria-label="Option ${s+1}">
        ${Mt(n,r=>this.rows=o.with(s,this.complete(n,r)),i`
          <button type="button" class="small" ?hidden=${o.length===1}
            @click=${()=>this.rows=o.toSpliced(s,1)}>Remove</button>`)}
      </div>`)}
      <div class="actions">
        <button type="button" ?hidden=${o.length>=qt} @click=${this.add}>
          ${q("plus")}${this.rota?"Add a date":"Add a time to choose from"}
        </button>
        <button type="button" @click=${()=>this.repeats=Ao(o)}>Pick days in a calendar</button>
      </div>`}};p([g({attribute:!1})],Q.prototype,"given",2),p([g({type:Boolean})],Q.prototype,"askHour",2),p([g({type:Number})],Q.prototype,"minutes",2),p([g({type:Boolean})],Q.prototype,"rota",2),p([g({attribute:!1})],Q.prototype,"otherwise",2),p([b()],Q.prototype,"rows",2),p([b()],Q.prototype,"repeats",2),p([b()],Q.prototype,"none",2),Q=p([w("dd-room-time-picker")],Q);var Wt=e=>e.querySelector("dd-room-time-picker")?.times??[];var le=class extends k{constructor(){super(...arguments);this.offersRota=!1;this.otherwise=a}choose(o){this.choice=o;let n=this.closest("form")?.querySelector("dd-draft-jobs");n&&(n.inRota=n.given.find(({title:s})=>o==="rota"&&s===this.series.job))}render(){let o=(n,s)=>i`<label class="choice">
      <input type="radio" name="series" required @change=${()=>this.choose(n)} />${s}</label>`;return i`<div class="stack tight">
      ${A("warn",i`“${u(this.series.span)}” is a series`,u(this.series.notice))}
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
      <dd-room-time-picker rota askHour .given=${n}></dd-room-time-picker>`}};p([g({attribute:!1})],le.prototype,"series",2),p([g({attribute:!1})],le.prototype,"once",2),p([g({type:Boolean})],le.prototype,"offersRota",2),p([g({attribute:!1})],le.prototype,"otherwise",2),p([b()],le.prototype,"choice",2),le=p([w("dd-draft-series")],le);var xr=60,Cr=200,Vn=12;function Tr(e){let t=[...new Set(Lt(y(e,"needs")))];if(t.length===0)throw new Error("List at least one job.");if(t.length>Vn)throw new Error(`There are ${t.length} jobs, and a room starts with up to ${Vn}. Combine some.`);return t}function Kn(e,t,o){let n=Wt(o),s=Number(y(t,"turnPlaces")),r=t.has("turn")?n.map(m=>({title:y(t,"turn"),places:s,time:m})):[],l=o.querySelector("dd-draft-jobs")?.value,d=e.roles.map((m,c)=>y(t,`role${c}`));return{...e,title:Y(xr,"The title",y(t,"title")),place:Y(Cr,"The place",y(t,"place"))||void 0,times:r.length>0?[]:n,roles:e.roles.map((m,c)=>({...m,count:Number(d[c]||m.count)})),open_ended:d.includes("")||void 0,needs:t.has("needs")?Tr(t):e.needs,jobs:l&&[...r,...l],deadline:t.has("deadline")?An(y(t,"deadline")):""}}var Ht=({missing:e},t,o)=>e.includes(t)?i`<small class="asked">${o}</small>`:a;function jr(e,{packJobs:t,upgraded:o}){let{draft:n,missing:s,series:r,minutes:l=0}=e,d=i`<label>Keep the room open until
    <input name="deadline" type="date" required min=${K()} value=${n.deadline.slice(0,10)} /></label>`;if(r)return i`<dd-draft-series .series=${r} .once=${n.times?.[0]} .offersRota=${o&&!t}
      .otherwise=${d}></dd-draft-series>`;let m=s.includes("time");return i`
    ${Ht(e,"time","The day is not clear from your text. When is it?")}
    ${m?a:Ht(e,"hour","At what time? Or tick \u201CAll day\u201D.")}
    <dd-room-time-picker .given=${m?void 0:n.times} .askHour=${s.includes("hour")}
      .minutes=${l} .otherwise=${d}></dd-room-time-picker>`}function Sr({draft:e,missing:t,open_ended:o},{upgraded:n}){let s=e.roles.length>1,r=t.includes("people")||n&&o,l=Math.max(0,e.roles.findLastIndex(d=>d.count>0));return i`<div class="fields-row">${e.roles.map((d,m)=>{let c=n&&m===l;return i`<label>
      <span>People${s?i`: ${u(d.label)}`:", including you"}${c?" (optional)":""}</span>
      <input name="role${m}" type="number" ?required=${!c} min=${m===0?1:0} max="64"
        value=${r&&m===l?"":d.count} />
      ${c?i`<small>The room waits for this many. Leave it empty if you do not know.</small>`:a}
    </label>`})}</div>`}function Rr(e,{packJobs:t,upgraded:o}){let{draft:n,missing:s,jobs:r}=e;return t?i`<div><strong>Jobs</strong>
      <ul class="bullets">${n.needs.map(l=>i`<li>${u(l)}</li>`)}</ul></div>`:o?i`<fieldset class="stack tight"><legend>Who does what (optional)</legend>
      <dd-draft-jobs .given=${r}></dd-draft-jobs></fieldset>`:i`<label>Jobs, one on each line${Ht(e,"jobs","No jobs were found in your text. What needs doing?")}
    <textarea name="needs" required rows=${Math.max(3,n.needs.length+1)}
      .value=${s.includes("jobs")?"":n.needs.join(`
`)}></textarea></label>`}function Qn(e,t){let{draft:o,missing:n,place:s}=e;return i`
    <label>Title${Ht(e,"title","What do you call it, in a few words?")}
      <input name="title" required autocomplete="off" value=${n.includes("title")?"":o.title} /></label>
    <fieldset class="stack tight"><legend>When</legend>${jr(e,t)}</fieldset>
    ${t.upgraded?i`<label>Place (optional)<input name="place" autocomplete="off" value=${s} />
      <small>Everybody who has the room's link can read it.</small></label>`:a}
    ${Sr(e,t)}
    ${Rr(e,t)}`}var Ar=()=>vt("/v1/genesis/draft",{body:{goal:""}}).then(()=>"open",e=>{let t=ie(e);return t===404?"off":t===401||t===403?"admin":"open"}),Er=2e3,Eo="deliberd.goal",qe=class extends k{constructor(){super(...arguments);this.goal=sessionStorage.getItem(Eo)??"";this.token="";this.actions=new J(this);this.access=new L(this,Ar);this.offer=new L(this,()=>x("/v1/packs"));this.back=()=>this.proposal=void 0}connectedCallback(){super.connectedCallback(),addEventListener("popstate",this.back)}disconnectedCallback(){super.disconnectedCallback(),removeEventListener("popstate",this.back)}async draft(o){let n={goal:this.goal.trim(),pack:o?{name:o.name,version:o.version}:void 0,time_zone:Oe(),language:navigator.language},s=await vt("/v1/genesis/draft",{token:this.token,body:n});sessionStorage.setItem(Eo,this.goal),this.proposal||history.pushState(null,""),this.proposal=s}async start(o,n){let s={draft:o,owner_name:n},r=await vt("/v1/genesis/start",{token:this.token,body:s});W(U(_({...Ee({...r,...r.owner}),goal:o.title,name:n})),!0),sessionStorage.removeItem(Eo)}render(){return T(this.proposal?"Is this right?":"Start a room",this.access.render(o=>o!=="off"?this.proposal?this.renderDraft(this.proposal):this.renderGoal(o):A("neutral","Starting rooms is off at this node",i`Its operator can set <code>coalition_start</code> to <code>local</code> or <code>admin</code> in the node's configuration. You can still join a room.`)))}renderGoal(o){let n=(this.offer.value?.packs??[]).flatMap(l=>l.examples.slice(0,1)).slice(0,3),s=[...this.goal.trim()].length-Er,r=this.actions.submit("draft",l=>(this.token=y(l,"token"),this.draft()));return i`<form class="stack" @submit=${r}>
      <label>What do you want to do together?
        <textarea class="goal" required rows="4" placeholder="Picnic on Saturday at 1pm for the four of us. We need sandwiches, drinks and a blanket."
          .value=${z(this.goal)} @input=${l=>this.goal=l.target.value}></textarea>
        <small>Say what you know: when, where, how many you are, what needs doing. You check it next.</small></label>
      ${s>0?A("warn",`This is ${B(s,"character")} too long`,"Nothing has been cut. Delete what the others do not need."):a}
      ${n.length>0?i`<div class="row">${n.map(l=>i`<button type="button" class="small example" @click=${()=>this.goal=l}>${u(l)}</button>`)}</div>`:a}
      ${o==="admin"?i`<label>Admin token<input name="token" type="password" .value=${this.token} required autocomplete="off" />
        <small>Only the operator may start rooms from here. The token is in <code>admin.token</code>, in the node's data directory.</small></label>`:a}
      ${this.actions.error("draft")}
      <div class="actions"><button class="primary" ?disabled=${s>0||this.actions.busy("draft")}>Next</button></div>
    </form>`}renderDraft(o){let{draft:n,suggested:s}=o,r=(this.offer.value?.packs??[]).some(d=>d.name===n.pack?.name&&d.version===n.pack.version&&d.needs.length>0),l=this.actions.busy("start")||this.actions.busy("draft");return i`<form class="stack" @submit=${this.actions.submit("start",(d,m)=>this.start(Kn(n,d,m),y(d,"name")))}>
      ${Me("",n.goal,!1,"Your text, which guests can read")}
      ${this.renderPacks(n,s)}
      ${this.offer.render(({upgraded:d=!1})=>i`${dt(n,Qn(o,{packJobs:r,upgraded:d}))}`)}
      <label>Your name<input name="name" required maxlength="40" autocomplete="given-name" /></label>
      ${this.actions.error("draft")}${this.actions.error("start")}
      <div class="actions"><button class="primary" ?disabled=${l}>${this.actions.busy("start")?"Starting\u2026":"Start the room"}</button>
        <button type="button" ?disabled=${l} @click=${()=>history.back()}>Back</button></div>
    </form>`}renderPacks(o,n){let s=this.offer.value?.packs??[],r=d=>{this.actions.run("draft",()=>this.draft(d))},l=d=>d.name===o.pack?.name&&d.version===o.pack.version;return i`
      ${n&&!o.pack?A("accent",i`The template ${u(n.name)} may fit`,i`<div class="row">${u(n.why)}<button type="button" class="small" @click=${()=>r(n)}>Use this template</button></div>`):a}
      ${s.length>0?i`<label>Template<select ?disabled=${this.actions.busy("draft")} @change=${d=>r(s[d.target.selectedIndex-1])}>
          <option .selected=${!o.pack}>No template</option>${s.map(d=>i`<option .selected=${l(d)}>${C(`${d.name} ${d.version}`)}</option>`)}
        </select><small>A template brings its own roles, jobs, questions and rules.</small></label>`:a}`}};p([b()],qe.prototype,"goal",2),p([b()],qe.prototype,"proposal",2),qe=p([w("dd-room-start")],qe);function Or(e){e.preventDefault();let t=y(new FormData(e.target),"code");W(`/join/${t.includes("#")?t.replace(/^[^#]*#(\/join\/)?/,""):encodeURIComponent(t)}`)}var Dr=e=>T("Open to everybody",i`<p><strong>${u(e.goal)}</strong></p>
  <p class="muted">${e.filled} of ${e.seats} joined · ${xn(Date.parse(e.ends_at))}</p>
  ${e.open?i`<a class="button" href="#/join/${encodeURIComponent(e.code)}">Join this room</a>`:i`<p>It takes nobody else. A new room opens when it ends.</p>`}`),zt=class extends k{constructor(){super(...arguments);this.standing=new L(this,async()=>(await x("/v1/standing")).room);this.timer=0}connectedCallback(){super.connectedCallback(),this.timer=setInterval(this.standing.reload,15e3)}disconnectedCallback(){super.disconnectedCallback(),clearInterval(this.timer)}render(){let o=te();return i`${V("Plan something together","Say what you have in mind, share a link, and agree on who does what and when. Nobody needs an account.")}
      <div class="room-columns">
        <dd-room-start></dd-room-start>
        <div class="stack">
          ${this.standing.value?Dr(this.standing.value):a}
          ${T("Join a room",i`<form class="stack" @submit=${Or}>
            <label>Code or link<input name="code" required pattern=".*\\S.*" autocomplete="off" autocapitalize="characters" spellcheck="false" placeholder="K7QM-2XWP" /></label>
            <div class="actions"><button>Find the room</button></div></form>`)}
          ${o.length>0?T("Your rooms",i`<ul class="rows">${o.map(n=>i`<li><a class="grow" href="#${U(n)}">${$(n.goal??"A room")}</a><span class="muted">${u(n.name??"")}</span></li>`)}</ul>`):a}
        </div>
      </div>`}};zt=p([w("dd-room-lobby")],zt);var Ut=class{constructor(t,o){this.overview=t;this.taps=o}get times(){let{when:t,times:o,you:n}=this.overview,s=Object.keys({...n.times,...this.taps.times}).some(l=>l!==t?.id),r=t&&n.times[t.id]&&n.next==="answer";return t&&!s&&!r?[t]:o}availability({id:t}){return this.taps.times[t]??this.overview.you.times[t]}get away(){let{when:t,times:o}=this.overview;return o.length>0&&(t?[t]:o).every(n=>this.availability(n)==="no")}holds(t){return Fe(t,this.overview.you.seat)}givesBack(t){let{you:o}=this.overview,n=t.places.some(({seat:r,state:l})=>r===o.seat&&l==="done"),s=o.jobs[t.id]==="take"&&!n;return(this.holds(t)||s)&&!t.apart&&this.cancels}get cancels(){let{when:t,state:o,you:n}=this.overview,s=l=>!t||l.id===t.id||o==="answering"&&this.availability(l),r=this.overview.times.filter(s);return r.every(l=>this.availability(l)==="no")&&r.some(({id:l})=>n.times[l]!=="no")}isAsked(t){return Le(t).length>0||this.holds(t)||t.id in this.taps.jobs}want(t){let{you:o}=this.overview,n=this.taps.jobs[t.id];if(n)return n;let s=o.jobs[t.id];return this.givesBack(t)?"refuse":this.away?s:this.holds(t)?s??"take":t.time?s:s??"any"}answer(t){let{you:o}=this.overview,n=this.times.filter(({id:r})=>!o.times[r]);if(n.length>0&&!n.some(r=>this.availability(r)))throw new Error("Say whether you can come: choose Yes, If need be or No.");let s=t.filter(r=>this.isAsked(r)).flatMap(r=>{let l=this.want(r),d=l==="take"||this.givesBack(r);return l&&(d||l!==o.jobs[r.id])?[[r.id,l]]:[]});return{times:Object.fromEntries(this.times.map(r=>[r.id,this.availability(r)??"no"])),jobs:Object.fromEntries(s)}}};var _r={take:"I'll do it",any:"If needed",refuse:"I can't"},Gn=(e,t)=>Object.fromEntries(e.map(({id:o})=>[o,t]));function Zn(e,t,o,n){let s=r=>i`<label class="choice">
    <input type="radio" name=${e} .checked=${z(r===o)} @click=${()=>n(r)} />${t[r]}
  </label>`;return i`<div class="choices inline">${Object.keys(t).map(s)}</div>`}var Oo=(e,t,o,n)=>i`<div>
  <label class="choice"><input type="checkbox" .checked=${o}
    @change=${s=>n(s.target.checked)} />${e}</label>
  <small class="muted">${t}</small></div>`;function Xn(e,t,o){let{times:n,overview:{you:s,when:r}}=e;if(n.length===0)return a;let l=(f,v)=>t({times:Gn(f,v)}),d=({detail:f})=>{let v=[f.answer].flat();for(let E of n)l([E],v.includes(E.id)?"yes":"no")},m=n.some(({id:f})=>s.times[f]),c=f=>i`<fieldset class="wish time">
    <legend>${R(f)}
      ${m&&!s.times[f.id]?F("New","accent"):a}
      ${n.length>1&&f.id===r?.id?F("Chosen","good"):a}</legend>
    ${Zn(`time ${f.id}`,Et,e.availability(f),v=>l([f],v))}</fieldset>`,h=n.length===1?i`<h3>Can you come?</h3>`:i`<h3>When can you come?</h3>
    <div class="actions">
      <button type="button" class="small" @click=${()=>l(n,"yes")}>Yes to all</button>
      <button type="button" class="small" @click=${()=>l(n,"no")}>No to all</button>
      <small class="muted">Blank counts as no.</small>
      ${o&&i`<dd-room-reader .token=${o.seat.token} .photo=${o.room.photo} .question=${"times"}
        @reading=${d}></dd-room-reader>`}
    </div>`;return i`<div class="stack tight question">${h}${O(n,({id:f})=>f,c)}</div>`}function es(e,t,o,n){if(o.length===0)return a;let s=(m,c)=>n({jobs:Gn(m,c)}),r=O(o,({id:m})=>m,m=>i`<fieldset class="wish">
    <legend class="job">${$(m.title)}</legend>${So(m,t.overview.you.seat)}
    ${m.detail&&m.detail!==m.title?i`<small>${$(m.detail)}</small>`:a}
    ${t.isAsked(m)?Zn(`job ${m.id}`,_r,t.want(m),c=>s([m],c)):a}
  </fieldset>`);if(t.away){let m=o.some(c=>t.holds(c)||c.id in t.taps.jobs);return i`<details ?open=${m}><summary>${m?"Keep a job anyway?":"Help with a job anyway"}</summary>
      <div class="stack tight">${r}</div></details>`}let l=o.filter(m=>t.isAsked(m)),d=()=>s(l.filter(m=>t.want(m)!=="take"),"refuse");return i`<div class="stack tight question">
    <div><h3>${e}</h3><small class="muted">Everybody sees what you pick.</small></div>${r}
    <div class="actions" ?hidden=${l.length<2}>
      <button type="button" class="small" @click=${d}>I can't do any of the rest</button></div></div>`}var Yt=({state:e},t)=>Object.values(e.events??{}).filter(({type:o})=>o===`coalition.${t}`).sort((o,n)=>o.seq-n.seq);function Do(e){let t=Yt(e,"charter"),o=Yt(e,"decide").findLast(({on_behalf_of:n,payload:s})=>n===e.room.mine.seat&&s.consent&&s.subject?.kind==="charter");return{now:t.at(-1)?.payload??{},before:t.slice(0,-1).findLast(({seq:n})=>!o||n<o.seq)?.payload}}var Vt=(e,t)=>Yt(e,"commit").findLast(({payload:o})=>o.task_id===t.id)?.on_behalf_of,ts=(e,t)=>Yt(e,"observe").some(({on_behalf_of:o,payload:{content:n=""}})=>o===t.by&&n.includes(`"for":"${t.id}"`)&&n.includes('"status":"discarded"')),os=({state:e})=>Object.values(e.events??{}).reduce((t,{seq:o})=>Math.max(t,o),0);var ns=e=>JSON.stringify(e?.overview&&[e.mine.asks.map(({interrupt_id:t,message:o,options:n})=>[t,o,n]),e.plans.map(({id:t,jobs:o})=>[t,o]),e.when.slot,e.overview.you.next==="agree"&&e.overview.digest,e.overview.jobs.map(({id:t,title:o})=>[t,o]),e.devices.filter(({owner:t,state:o})=>t===e.mine.seat&&o==="tested").map(({device:t})=>t)])??"";function Te(e,t,o,n,s,r){let l=async()=>{for(let d of s)await j(e,n,d);e.show(""),scrollTo(0,0)};return i`${dt(JSON.stringify(s),N(e,t,o,l,{...r,disabled:!e.armed}))}`}var We=(e,t,o,n,s,r)=>Te(e,t,o,"/v1/agent/answers",n.map(({interrupt_id:l})=>({interrupt_id:l,consent:s,choice:r})),{style:s?"primary":"",about:C(n[0]?.message??"")}),He=e=>e.overview.you.signs.find(({kind:t})=>t==="charter");function Kt(e){let{room:t}=e,{deciders:o=ko(t).map(({seat:h})=>h),rules:n=[],deadline:s=t.closes}=Do(e).now,r=o.filter(h=>h!==t.mine.seat),l=r.filter(h=>(oe(t,h)?.state??"open")!=="open").map(h=>ne(t,h)),d=r.length-l.length,m=d>0?[`${B(d,"person","people")} still to join`]:[],c=[...l,...t.open_ended&&t.phase==="gather"?["whoever joins"]:m];return{company:u(c.length>0?`with ${Qe(c)}`:"on your own"),terms:i`The room stays open until ${De(s)}.
      ${n.length>0?i`Its rules:<ul class="bullets">${n.map(h=>i`<li>${u(h)}</li>`)}</ul>`:a}`}}function ss(e){let{room:t}=e,{now:o,before:n}=Do(e);if(!n)return"";let s=(h=[],f=[])=>h.filter(v=>!f.includes(v)),r=(h,f)=>{let v=t.seats.filter(({seat:E,you:ee,state:Ke})=>h.includes(E)&&!ee&&Ke!=="open").map(({label:E})=>E);return v.length>0&&`${Qe(v)} ${v.length>1?"are":"is"} ${f}.`},{overview:l}=t,d=fe(l)?`The date is now ${ge(l)}.`:"There are later dates to choose from.",[m,c]=[s(n.deciders,o.deciders),s(o.deciders,n.deciders)];return[r(m,"no longer in"),r(c,"now in"),c.includes(t.mine.seat)&&"You are now in.",m.filter(h=>!oe(t,h)).length>c.length&&!t.open_ended&&"Fewer people have joined than expected.",o.deadline!==n.deadline&&d].filter(Boolean).join(" ")||"The group has changed since you last said yes."}function Nr(e,t){let{interrupt_id:o,options:n=[]}=t,s=(r,l,d)=>We(e,o,r,[t],l,d);return ue("Your decision is needed",i`<p>${u(t.message)}</p>${e.actions.error(o)}
    ${n.length>0?i`<div class="stack tight">${n.map(r=>s(u(r.label),!0,r.id))}</div>`:a}
    <div class="actions">${n.length>0?a:s("Accept",!0)}${s("Decline",!1)}</div>`)}function _o(e){let t=e.plans.flatMap(o=>Pe(e,o));return e.mine.asks.filter(o=>!["charter","commitment"].includes(o.kind)&&!t.includes(o))}var rs=e=>O(_o(e.room),t=>t.interrupt_id,t=>Nr(e,t));var Qt=16e3,Gt=20,Pr=1600;function Ir(e){let t=new DataView(new ArrayBuffer(44+2*e.length));for(let[o,n]of[[0,"RIFF"],[8,"WAVEfmt "],[36,"data"]])[...n].forEach((s,r)=>t.setUint8(o+r,s.charCodeAt(0)));for(let[o,n]of[[4,t.byteLength-8],[16,16],[24,Qt],[28,2*Qt],[40,2*e.length]])t.setUint32(o,n,!0);for(let[o,n]of[[20,1],[22,1],[32,2],[34,16]])t.setUint16(o,n,!0);return e.forEach((o,n)=>t.setInt16(44+2*n,Math.max(-1,Math.min(1,o))*32767,!0)),new Blob([t],{type:"audio/wav"})}async function No(e){let t=await new OfflineAudioContext(1,1,Qt).decodeAudioData(await e.arrayBuffer()).catch(()=>{throw new M("bad_audio","the browser cannot read this recording","record it again, or type the words")});return Ir(t.getChannelData(0).subarray(0,Gt*Qt))}async function is(e){let t=await Promise.resolve().then(()=>navigator.mediaDevices.getUserMedia({audio:!0})).catch(()=>{throw new M("no_microphone","the browser gives this page no microphone","allow it in the browser, which needs HTTPS, or type the words")});try{let o=new MediaRecorder(t),n=new Promise(s=>o.addEventListener("dataavailable",({data:r})=>s(r)));return o.start(),e.aborted||await new Promise(s=>AbortSignal.any([e,AbortSignal.timeout(Gt*1e3)]).addEventListener("abort",s)),o.stop(),await No(await n)}finally{for(let o of t.getTracks())o.stop()}}async function Zt(e){let t=await createImageBitmap(e).catch(()=>{throw new M("bad_image","the browser cannot read this file as a picture","choose a PNG, JPEG or WebP file")}),o=Math.min(1,Pr/Math.max(t.width,t.height)),n=new OffscreenCanvas(Math.ceil(t.width*o),Math.ceil(t.height*o));return n.getContext("2d")?.drawImage(t,0,0,n.width,n.height),n.convertToBlob({type:"image/jpeg",quality:.85})}var de=class extends k{constructor(){super(...arguments);this.token="";this.photo=!1;this.voice=!1;this.question="";this.actions=new J(this);this.speak=()=>{this.recording?this.recording.abort():this.actions.run("read",async()=>{let o=await is((this.recording=new AbortController).signal).finally(()=>this.recording=void 0);this.isConnected&&this.report({via:"voice",words:(await x("/v1/room/voice",{token:this.token,body:o})).text})})};this.look=o=>{let n=o.target,s=n.files?.[0];n.value="";let r=this.question?`question_id=${encodeURIComponent(this.question)}`:"purpose=say";s&&this.actions.run("read",async()=>this.report({...await x(`/v1/room/photo?${r}`,{token:this.token,body:await Zt(s)}),via:"photo"}))}}disconnectedCallback(){super.disconnectedCallback(),this.recording?.abort()}report(o){this.dispatchEvent(new CustomEvent("reading",{detail:o}))}render(){let o=this.voice&&"mediaDevices"in navigator&&"MediaRecorder"in window;if(!o&&!this.photo)return a;let n=this.actions.busy("read")&&!this.recording;return i`
      ${o?i`<button type="button" class=${this.recording?"danger":"quiet"} ?disabled=${n} @click=${this.speak}>${q("microphone")}${this.recording?"Stop":"Speak"}</button>`:a}
      <button type="button" class="quiet" ?hidden=${!this.photo} ?disabled=${this.actions.busy("read")} @click=${()=>this.querySelector("input")?.click()}>${q("camera")}Photo</button>
      <input type="file" accept="image/*" hidden @change=${this.look} />
      <span class="muted" role="status">${this.recording?`Listening for up to ${Gt} s\u2026`:n?"Reading\u2026":""}</span>
      ${this.actions.error("read")}`}};p([g({attribute:!1})],de.prototype,"token",2),p([g({type:Boolean})],de.prototype,"photo",2),p([g({type:Boolean})],de.prototype,"voice",2),p([g()],de.prototype,"question",2),p([b()],de.prototype,"recording",2),de=p([w("dd-room-reader")],de);var ls=e=>e.kind==="slots"||e.multiple,Mr=e=>St(e).map(t=>({id:t.id,label:R(t)}));function as({status:e,answer:t}){return e!=="answered"||t===void 0||t===null?[]:[t].flat().map(String)}function ds(e,t){let{id:o,kind:n}=e;if(ls(e))return t.has(o)?t.getAll(o).filter(Boolean):void 0;if(y(t,o)!=="")return n==="amount"?Number(y(t,o)):Y(200,"An answer",y(t,o))}var Br=e=>e.target.closest("fieldset")?.querySelectorAll("input[name]")??[];function Lr(e){let t=[e.detail.answer??e.detail.words].flat().map(String);for(let o of Br(e))o.type==="checkbox"||o.type==="radio"?o.checked=t.includes(o.value):o.value=t[0]??""}var Fr=(e,t,o,n)=>O(o,({id:s,label:r})=>s+r,({id:s,label:r})=>i`<label class="choice">
    <input name=${e} type=${t} value=${s} ?checked=${n.includes(s)} />${u(r)}</label>`);function Jr(e,t){let{id:o,kind:n}=t,[s,r]=[C(t.text),as(t).join(", ")];return n==="text"?i`<input name=${o} autocomplete="off" aria-label=${s} value=${r} />`:n==="amount"?i`<div class="row amount"><input name=${o} type="number" min="0" max=${t.max??a} step="any" aria-label=${s} value=${r} />${u(t.unit??"")}</div>`:i`<div class="choices">${Fr(o,ls(t)?"checkbox":"radio",n==="slots"?Mr(e):t.options,as(t))}</div>`}function ms({room:e,seat:t},o){let n=i`<div class="actions"><dd-room-reader .token=${t.token} .photo=${e.photo} .voice=${e.voice&&o.kind==="text"} .question=${o.id} @reading=${Lr}></dd-room-reader></div>`,s=o.public?F("Everybody sees this","warn"):F("Private","good");return i`<fieldset class="stack tight question"><legend>${u(o.text)} ${s}</legend>
    ${o.why?i`<p class="muted">${u(o.why)}</p>`:a}
    ${Jr(e,o)}${n}</fieldset>`}var me=e=>ae(e)&&e.overview.you.next==="answer",ce=({room:e,panel:t})=>me(e)||ae(e)&&t==="answers";function Xt({room:e,panel:t}){let o=e.mine.brief.filter(({id:s})=>s!=="times"),n=o.length>0&&o.every(({status:s})=>s==="answered"||s==="skipped");return t!=="answers"&&n}function eo(e){let{brief:t}=e.room.mine,o=t.length===0||t.some(({id:n})=>n==="hours");return ce(e)&&o&&!Xt(e)}function cs(e){let{jobs:t,you:o}=e.room.overview;return eo(e)?t:t.filter(n=>Fe(n,o.seat))}function ps(e){return Xt(e)?[]:e.room.mine.brief.filter(t=>t.id.includes(":")&&!(t.public&&t.status==="answered"))}function qr(e,t){let o=ds(e,t),n=e.status==="answered";if(o===void 0)return n?[{question_id:e.id,skip:!0}]:[];let s=JSON.stringify(o)===JSON.stringify(e.answer);return n&&s?[]:[{question_id:e.id,value:o}]}var ye=class extends k{constructor(){super(...arguments);this.taps={times:{},jobs:{}};this.shares=!0;this.countMeIn=!0;this.tap=({times:o,jobs:n})=>{this.taps={times:{...this.taps.times,...o},jobs:{...this.taps.jobs,...n}}}}willUpdate(){if(this.hasUpdated)return;let{room:o,seat:n}=this.context,{you:s}=o.overview,r=Object.keys(s.times).length>0,l=!r&&!tt(o)?.answered&&!Xt(this.context);this.shares=s.shares||!r&&(n.sharesTimes??l),this.countMeIn=s.counted_in||l}offersCounting(o){let{upgraded:n,overview:{you:s,jobs:r}}=this.context.room;return n&&(!o.away||s.counted_in||r.some(l=>o.want(l)==="take"))}async send(o,n){let{context:s}=this,r={...o.answer(cs(s)),share:o.times.length>0?this.shares:void 0,charter:He(s.room)?.revision,count_me_in:this.offersCounting(o)?this.countMeIn:void 0};for(let l of ps(s).flatMap(d=>qr(d,n)))await j(s,"/v1/room/brief",l);await x("/v1/room/answer",{token:s.seat.token,body:r}),_(Object.assign(s.seat,{sharesTimes:r.share})),s.show(""),scrollTo(0,0)}render(){let{context:o}=this,{room:n,actions:s,armed:r,panel:l}=o,d=new Ut(n.overview,this.taps),m=He(n)&&Kt(o),c=s.busy("answer"),h=d.times.length>1?"There are new dates":"The date has changed",f=eo(o)?Nn(n):"Can you still do your part?";return ue(Xt(o)?h:"Your answer",i`
      <form class="stack" tabindex="-1" aria-label="Your answer" ?data-panel=${l==="answers"}
        @submit=${s.submit("answer",v=>this.send(d,v))}>
        ${Xn(d,this.tap,o)}
        ${es(f,d,cs(o),this.tap)}
        ${O(ps(o),({id:v})=>v,v=>ms(o,v))}
        ${this.renderBoxes(d)}
        ${m&&i`<div class="muted">By sending, you agree to plan this ${m.company}.
          ${m.terms}</div>`}
        ${s.error("answer")}
        <div class="actions">
          <button class="primary" ?disabled=${c||!r}>${c?"Sending\u2026":"Send my answer"}</button>
          ${me(n)?a:I(o,"","Cancel")}</div>
      </form>`)}renderBoxes(o){let n=o.overview.you.shares?" What you shared before stays in the room's log.":"",s=this.shares?"":`For each time that the organizer picks, they still learn if you can come.${n}`,r=Oo("Let the others see my answer",s,this.shares,d=>this.shares=d),l=Oo("Count me in unless the time or my job changes","The room then signs for you, with your key, which this cluster's voters (its servers) hold.",this.countMeIn,d=>this.countMeIn=d);return i`<div class="question">
      ${o.times.length>0?r:a}${this.offersCounting(o)?l:a}</div>`}};p([g({attribute:!1})],ye.prototype,"context",2),p([b()],ye.prototype,"taps",2),p([b()],ye.prototype,"shares",2),p([b()],ye.prototype,"countMeIn",2),ye=p([w("dd-room-answer")],ye);function Wr(e,t){let o=e.get(t);return o instanceof File&&o.size>0?o:void 0}async function Hr(e){let[t,o,n]=["template","video","voice"].map(s=>Wr(e,s));if(t)return{template:await t.text()};if(!o&&!n)throw new M("malformed","nothing describes the sensor","choose a template, or a video if the room has a model");return{video:o,voice:n&&await No(n)}}function zr(e){let t=m=>m.split(":").reduce((c,h)=>c*60+Number(h),0),[o,n,s]=[y(e,"from"),y(e,"until"),Number(y(e,"duration"))],r=1440,l=(t(n)-t(o)+r)%r;if((l===0&&o==="00:00"?r:l)<s)throw new M("malformed","no slot fits between these times","choose a later end, or a shorter slot");let d={template:"resource",name:y(e,"label"),windows:[{start:o,end:n}],duration:s,limit:Number(y(e,"limit")),prerequisites:y(e,"prerequisite")?[y(e,"prerequisite")]:void 0};return{template:JSON.stringify(d),time_zone:Oe()}}function Ur({overview:e}){let t=e.jobs.flatMap(({title:o,time:n,places:[s]})=>s?i`<label class="choice">
    <input type="checkbox" name="need" value=${s.need_id} />
    <span>${u(o)}${n&&` (${R(n)})`}</span></label>`:[]);return t.length>0?i`<fieldset><legend>What needs it?</legend>${t}</fieldset>`:a}function hs({room:e,seat:t,actions:o},n,s,r,l){let d=`mint ${n}`,m=o.submit(d,async(c,h)=>{let f=new FormData;for(let[v,E]of Object.entries({label:y(c,"label"),needs:JSON.stringify(c.getAll("need")),...await r(c)}))E&&f.set(v,E);await x("/v1/room/mint",{token:t.token,body:f}),h.reset()});return i`<form class="stack" aria-label="New ${n}" @submit=${m}>
    <p class="muted">${s} It is tested first, and takes part once you approve it.</p>
    <label>Name of the ${n}<input name="label" required maxlength="40" /></label>
    ${Ur(e)}
    ${l}${o.error(d)}<div class="actions"><button ?disabled=${o.busy(d)}>${o.busy(d)?"Testing\u2026":`Add the ${n}`}</button></div>
  </form>`}var Yr=({photo:e,voice:t})=>i`
  <label>Template<input type="file" name="template" accept=".json,application/json" /><small>A JSON file that lists its readings and their thresholds.</small></label>
  ${e?i`<label>Or a short video of it<input type="file" name="video" accept="video/mp4,video/webm" /><small>MP4 or WebM, up to 20 MiB.</small></label>
    <label ?hidden=${!t}>And a voice note<input type="file" name="voice" accept="audio/*" /></label>`:a}`,Vr=i`
  <div class="pair"><label>Free from<input type="time" name="from" required value="09:00" /></label><label>Until<input type="time" name="until" required value="21:00" /></label></div>
  <small class="muted">Every day, in your time zone. One booking takes as many slots as the event needs.</small>
  <div class="pair"><label>Minutes a slot<input type="number" name="duration" required min="1" max="1440" value="60" /></label>
    <label>Most bookings<input type="number" name="limit" required min="1" value="2" /></label></div>
  <label>A condition that you vouch for<input name="prerequisite" maxlength="120" placeholder="Optional, such as: The key is back" /></label>`;function us(e){return e.room.may_mint?D("Add a sensor",hs(e,"sensor","A sensor measures something, as a thermometer does.",Hr,Yr(e.room))):a}function fs(e){return e.room.may_mint?D("Add something to book",hs(e,"resource",`Do you manage a hall, a court or a van? Say when it is free, and the room books it for a job.
    The booking exists only in this room.`,zr,Vr)):a}var Po=(e,t)=>t.length===0?a:D(e,i`<ul class="rows">${t}</ul>`),Kr=e=>Po("What the agents said",[...e.talk.filter(t=>t.automatic),...e.mine.feed].sort((t,o)=>Date.parse(t.at)-Date.parse(o.at)).map(t=>i`<li><span class="grow">${u(t.text)}<small>For ${P(e,t.seat)} · ${Be(t.at)}</small></span></li>`)),Qr=e=>Po("Held back",e.stops.map(t=>i`<li><span class="grow">
  A ${t.to==="search"?"search":t.to==="image"?"request for a picture":"message"} from ${P(e,t.seat)}
  <small>${u(t.explain)}</small><small>${Be(t.at)}</small></span></li>`)),Gr={psi:"Compared answers privately",plan:"Worked out a plan",steward:"Checked a step against the room's rules"},Zr=e=>Po("Activity",e.activity.toReversed().map(t=>{let n=t.tool==="steward:quarantine"||t.tool==="steward:release"?void 0:Object.entries(Gr).find(([s])=>t.tool.startsWith(`${s}:`))?.[1];return i`<li><span class="grow">${P(e,t.seat)}: ${u(n??Ge(t.tool.replace(":",", ")))}
    ${n?a:i`<small>${u([t.args,t.result].filter(Boolean).join(": "))}</small>`}<small>${Be(t.at)}</small></span>
    ${t.status==="failed"?G(t.status):a}</li>`})),Xr=(e,t)=>JSON.parse(JSON.stringify(t),(o,n)=>typeof n=="string"&&["value","assignee","detail","label","yourPart"].includes(o)?n.replace(/[\w-]*\d\b/g,s=>oe(e,s)?.label??s):n);function ei({room:e,door:t},o){let n=({detail:s})=>s.name==="consent.open"&&document.querySelector(".turn button.primary")?.focus();return!e.pack||o.length===0?a:D("The template's overview",o.map(s=>i`<dd-surface
    .messages=${yn([s,e.seats],()=>Xr(e,s))} .door=${t} .events=${["consent.open"]} @surface-event=${n}></dd-surface>`))}function gs(e,t){let{room:o,state:{cost_meter:n}}=e,s=[n?.calls?i`<p class="muted">${B(n.calls,"call")} to an AI model, for ${ht(n.spent)} ${u(n.currency)}</p>`:a,Kr(o),Qr(o),Zr(o),ei(e,t),us(e)];return s.every(r=>r===a)?a:D("Behind the scenes",s)}function ti({state:e},{device:t}){let o=e.events?.[t]?.payload?.content,n=JSON.parse(o??"{}").config?.fields;return(Array.isArray(n)?n:[]).filter(s=>vn(s)&&typeof s.id=="string"&&typeof(s.unit??"")=="string")}var vs=(e,t="")=>`${ht(e)} ${t}`.trim();function oi(e,{id:t,unit:o,threshold:n,lower_threshold:s}){let r=e.readings.find(({field:m})=>m===t),l=(m,c)=>typeof c=="number"?i`<small>Alarm ${m} ${u(vs(c,o))}</small>`:a,d=r?.under?"Under its threshold":"Over its threshold";return i`<li><span class="grow">${u(t)}${l("below",s)}${l("above",n)}</span>
    ${r?i`<strong ${$t(String(r.value))}>${u(vs(r.value,o))}</strong>`:i`<span class="muted">No reading</span>`}${r?.over?F(d,"bad"):a}</li>`}var ni=({room:e},{hours:t,minutes:o=0,limit:n=0,prerequisites:s,holds:r,time_zone:l})=>i`
  ${un([["Open",t.join(", ")],["Time zone",l?.replaceAll("_"," ")],["Slots",`${In(o)}, at most ${B(n,"booking")}`],["Conditions",s.length>0?u(s.join("; ")):void 0]])}
  ${r.length>0?i`<ul class="rows" aria-label="Bookings">${r.map(d=>i`<li><span class="grow job">${u(ot(e,d.need_id))}<small>${R(d)}</small></span>${G(d.status)}</li>`)}</ul>`:a}`;function si({room:e,seat:t,actions:o},{device:n},s){let r=(d,m)=>o.submit(n,async(c,h)=>{let f=new FormData;f.set("device",n),f.set(d,await m(c));let{accepted:v}=await x("/v1/room/mint/frame",{token:t.token,body:f});if(!v)throw new M("no_reading","the model found no reading in the photo","take another, or enter the values");h.reset()});return i`<details><summary>Report a reading</summary><div class="stack">
    <form class="link-field" @submit=${r("values",d=>JSON.stringify(Object.fromEntries(s.filter(({id:m})=>y(d,m)).map(({id:m})=>[m,Number(y(d,m))]))))}><div class="stack tight">${s.map(({id:d,unit:m})=>i`<label>${u(m?`${d} (${m})`:d)}<input type="number" step="any" name=${d} ?required=${s.length===1} /></label>`)}</div><button ?disabled=${o.busy(n)}>Report it</button></form>
    ${e.photo?i`<form class="link-field" @submit=${r("frame",d=>Zt(d.get("frame")))}>
      <label>Or a photo of its display<input type="file" name="frame" required accept="image/*" /></label><button ?disabled=${o.busy(n)}>Read</button></form>`:a}
  </div></details>`}function ri(e,t){let{room:o,actions:n}=e,{device:s,label:r,owner:l,state:d,needs:m}=t,[c,h,f]=[l===o.mine.seat&&o.phase!=="ended",t.template==="resource",ti(e,t)],v=new Set(m.map(ee=>ot(o,ee))),E=d==="seated"?G("in use","good"):G(d);return i`<div class="stack tight thing" role="group" aria-label=${C(r)}>
    <div class="row"><span class="grow"><strong>${u(r)}</strong><small>Owner: ${P(o,l)}</small>
      ${m.length>0?i`<small>For ${u([...v].join(", "))}</small>`:a}</span>
      ${o.phase==="ended"?a:E}</div>
    ${h?ni(e,t):i`<ul class="rows">${f.map(ee=>oi(t,ee))}</ul>`}
    ${d==="late"?i`<p class="muted">It was not approved in time, so it takes no part.</p>`:a}
    ${c&&d==="tested"?i`${h?i`<p>If you approve it, the room signs its bookings, their conditions and their cancellations in your name.</p>`:a}
      ${Te(e,s,"Approve it","/v1/room/mint/approve",[{device:s}],{style:"primary",about:C(r)})}`:a}
    ${c&&d==="seated"&&!h?si(e,t,f):a}${n.error(s)}</div>`}var ys=e=>e.room.devices.length===0?a:T("Sensors and bookings",O(e.room.devices,({device:t})=>t,t=>ri(e,t)));var be=(e,t)=>new M(e,`the log is refused: ${t}`,"keep the file, and tell the other members"),bs=async e=>mn(new Uint8Array(await crypto.subtle.digest("SHA-256",pt(go(e)))));async function ii(e,{x:t}){let[o,,n=""]=e.sig.split("."),s=dn(pt(go({...e,sig:void 0,seq:void 0,ts:void 0,prev_hash:void 0}))),r=await crypto.subtle.importKey("raw",fo(t),"Ed25519",!1,["verify"]);return crypto.subtle.verify("Ed25519",r,fo(n),pt(`${o}.${s}`))}async function ai(e,t){let{coalition_id:o,host_card_url:n,created_at:s}=e,r=new Map([["host",e.host_key]]),l={entries:0,signatures:0,head:await bs({coalition_id:o,host_card_url:n,created_at:s})};for(let{event:d,stub:m,agent:c}of t){let h=++l.entries,f=d?.type==="coalition.projection",v=d?f?d.payload.source:{...d,hash:await bs(d)}:m;if(v?.seq!==h)throw be("seq_gap",`entry ${h} is missing`);if(v.prev_hash!==l.head)throw be("chain_mismatch",`entry ${h} does not follow from what comes before it`);if(l.head=v.hash,!d)continue;if(d.coalition_id!==o)throw be("coalition_mismatch",`entry ${h} belongs to another room`);d.type==="coalition.join"&&c&&d.on_behalf_of!=="host"&&r.set(d.on_behalf_of,c);let E=r.get(f?"host":d.on_behalf_of);if(E&&!await ii(d,E))throw be(f?"projection_signature":"envelope_signature",`the signature of entry ${h} does not hold`);E&&l.signatures++}return l}async function ws(e,t){if(!isSecureContext)throw new M("needs_https","the browser checks a log only over HTTPS","download it, and run deliberd coalition verify FILE");try{let[o,...n]=e.trimEnd().split(`
`).map(r=>JSON.parse(r));if(o.coalition_id!==t.room)throw be("coalition_mismatch","it belongs to another room");if(o.host_key.x!==t.hostKey)throw be("host_key_mismatch","its host key is not the one that you got when you joined");let s=await ai(o,n);if(s.entries!==o.size||s.entries<t.seen)throw be("seq_gap",`it has ${s.entries} entries and should have ${Math.max(o.size,t.seen)}`);return s}catch(o){throw o instanceof DOMException&&o.name==="NotSupportedError"?new M("no_ed25519","this browser cannot check Ed25519 signatures","download the log, and run deliberd coalition verify FILE"):o instanceof M?o:be("schema_invalid","a line is not an entry of a log")}}var ze=class extends k{constructor(){super(...arguments);this.actions=new J(this);this.fetchLog=()=>gt("/v1/log",{token:this.context.seat.token},o=>o.text());this.save=()=>{this.actions.run("save",async()=>ft(`room-${this.context.seat.room}.jsonl`,this.refused??await this.fetchLog()))};this.verify=()=>{this.actions.run("verify",async()=>{let{seat:o,state:n}=this.context,s=Object.values(n.events??{}).reduce((r,{seq:l})=>Math.max(r,l),0);this.checked=void 0,this.refused=await this.fetchLog(),this.checked=await ws(this.refused,{...o,seen:s}),this.refused=void 0})}}render(){let{checked:o}=this;return i`<div class="stack">
      <p>The log is a signed record of every step, without the others' private answers.</p>
      ${o?A("good","The log is verified",i`This browser checked the chain of ${B(o.entries,"entry","entries")}, and ${B(o.signatures,"signature")}.
        The last hash is the same for every member: <code class="head-hash">${o.head}</code>`):a}
      ${this.actions.error("verify")}${this.actions.error("save")}
      <div class="actions"><button ?disabled=${this.actions.busy("save")} @click=${this.save}>Download the log</button>
        ${isSecureContext?i`<button ?disabled=${this.actions.busy("verify")} @click=${this.verify}>Verify the log</button>`:a}</div>
    </div>`}};p([g({attribute:!1})],ze.prototype,"context",2),p([b()],ze.prototype,"checked",2),ze=p([w("dd-room-log")],ze);function $s(e){yt(e),W("/rooms")}var Mo=e=>i`<div class="actions"><button class="danger" @click=${()=>$s(e)}>Forget this room in this browser</button></div>`,Io=e=>e===0?"less than a day":B(e,"day");function li({keeping:{readable_days:e,archive_after_days:t,bytes_limit:o},phase:n,closes:s}){return i`<ul class="bullets">
    <li>${n==="ended"?"Private answers have been erased.":`The room ends by ${De(s)}. Private answers are erased when it ends.`}</li>
    <li>You can read the room for ${Io(e)} after its end.</li>
    ${t===void 0?a:i`<li>It moves to the server's archive ${Io(t)} after its end.</li>`}
    <li>Names, messages and notes stay on the server until whoever runs it erases them.</li>
    ${o&&n!=="ended"?i`<li>A room holds up to ${Math.round(o/2**20)} MB.</li>`:a}</ul>`}var ks=({room:e})=>e.phase!=="ended"?a:T(e.ended==="cancelled"?"This was cancelled":"This room has ended",i`<p>You can read it for ${Io(e.keeping.readable_days)} after its end, so copy what you want to keep.</p>`);function di(e){let t=se(e.room).filter(({status:n})=>n!=="done").length,o=(n,s)=>H(e,"end",n,"/v1/coalition/dissolve",{reason:s},{style:"danger"});return D("End the room",i`<p>This ends the room for everybody and erases the private answers. It cannot be undone. ${t>0?`${B(t,"job is","jobs are")} not done.`:""}</p>
    ${e.actions.error("end")}<div class="actions">${o("End as finished","completed")}${o("Call it off","cancelled")}</div>`)}var mi=e=>D("Leave the room",i`<p>Your jobs go back to the others, and you can no longer open the room.</p>${e.actions.error("leave")}
  <div class="actions">${N(e,"leave","Leave for good",()=>j(e,"/v1/room/leave").then(()=>$s(e.seat)),{style:"danger"})}</div>`);function xs(e){let{room:t,seat:o}=e;return i`${D("What is kept, and for how long",i`${li(t)}<dd-room-log .context=${e}></dd-room-log>`)}
    ${t.phase==="ended"?Mo(o):S(t)?di(e):mi(e)}`}function Bo(e,[t,...o],n){let{op:s,path:r,value:l}=n;if(t===void 0)return l;let d=()=>new Error(`the patch cannot ${s} ${r}`),m=s==="add"&&o.length===0,c=s==="remove"&&o.length===0;if(Array.isArray(e)){let h=t==="-"?e.length:/^\d+$/.test(t)?Number(t):1/0;if(h>e.length-(m?0:1))throw d();return c?e.toSpliced(h,1):e.toSpliced(h,m?0:1,Bo(e[h],o,n))}if(typeof e!="object"||e===null||!m&&!Object.hasOwn(e,t))throw d();return c?Object.fromEntries(Object.entries(e).filter(([h])=>h!==t)):{...e,[t]:Bo(e[t],o,n)}}function Cs(e,t){return t.reduce((o,n)=>{if(!["add","replace","remove"].includes(n.op))throw new Error(`the patch has the operation ${n.op}`);let s=n.path.split("/").slice(1).map(r=>r.replaceAll("~1","/").replaceAll("~0","~"));return Bo(o,s,n)},e)}var ci=2,pi=200,hi=3e3,to=class{constructor(t,o){this.host=t;this.token=o;this.surfaces=new Map;this.turn=new pn("feeds",ci,()=>this.restart());this.update=()=>{let{held:t}=this.turn;this.turn.want(!document.hidden),t===this.turn.held&&this.restart()};this.read=t=>async o=>{let n=await o("/v1/feed?log=false",{headers:{Authorization:`Bearer ${this.token()}`}});if(!n.ok||!n.body)throw await Sn(n);for await(let{data:s}of cn(n.body)){if(!s)continue;let r=JSON.parse(s);this.take(r),r.type==="STATE_SNAPSHOT"&&t()}};t.addController(this)}hostConnected(){document.addEventListener("visibilitychange",this.update),this.update()}hostDisconnected(){document.removeEventListener("visibilitychange",this.update),this.turn.want(!1),this.running?.abort()}restart(){this.running?.abort(),this.follow((this.running=new AbortController).signal)}async follow(t){for(;!t.aborted&&(!document.hidden||!this.state);){let o=new AbortController,n=()=>this.turn.held||setTimeout(()=>o.abort(),pi);try{await ln(this.read(n),{signal:AbortSignal.any([t,o.signal]),patience:1e4}),await mt(300)}catch(s){if(t.aborted)return;if(o.signal.aborted){await mt(hi);continue}this.error=s,this.host.requestUpdate(),await mt(3e3)}}}take(t){switch(t.type){case"STATE_SNAPSHOT":if(t.snapshot.room&&!t.snapshot.room.when)throw new M("bad_response","this server runs an older version","the page reconnects by itself",{},!0);this.state=t.snapshot,this.error=void 0;break;case"STATE_DELTA":this.state=Cs(this.state,t.delta);break;case"ACTIVITY_SNAPSHOT":t.activityType==="a2ui-surface"&&this.surfaces.set(t.messageId,Dn(this.surfaces.get(t.messageId)??[],t.content.messages));break;case"RUN_ERROR":throw new M(t.code??"run_error",t.message,"the page reconnects by itself",{},!0);default:return}this.host.requestUpdate()}};var ui=64;function fi(e,t){let o=te(),n=({room:r})=>o.filter(l=>l.room===r).length<=1,s=r=>n(e)&&n(r)||r.name===t;return o.filter(r=>r.room!==e.room&&s(r)).slice(0,ui).map(r=>r.token)}var gi=e=>e.text.replace(/^\s*<!--.*?-->/s,"").replace(/^# .*$/m,"").trim(),je=class extends k{constructor(){super(...arguments);this.name="";this.ended=!1;this.lessons=new L(this,async()=>{let o={earlier:fi(this.seat,this.name)},{skills:n}=await x("/v1/skills",{token:this.seat.token,body:o});return n.filter(s=>s.id).reverse()})}willUpdate(o){this.hasUpdated&&o.size>0&&this.lessons.reload()}render(){let{value:o=[]}=this.lessons;return o.length===0?a:D(this.ended?"Lessons for next time":"Lessons from earlier rooms",o.map(n=>i`<h2>${u(n.title)}</h2><p class="prose">${$(gi(n))}</p>`))}};p([g({attribute:!1})],je.prototype,"seat",2),p([g({attribute:!1})],je.prototype,"name",2),p([g({attribute:!1})],je.prototype,"ended",2),je=p([w("dd-room-lessons")],je);function Ts({room:e,seat:t}){if(!e.pack)return a;let o=ne(e,t.participant);return i`<dd-room-lessons .seat=${t} .name=${o} .ended=${e.phase==="ended"}></dd-room-lessons>`}var js=e=>e.normalize("NFKC").replace(/[\p{C}\p{Z}\p{DI}]/gu,"").toLowerCase();function Ss(e){let{room:t,seat:o,actions:n}=e,s=et(t).find(({label:d})=>js(d)===js(o.typedName??""));if(!s||s.you||t.phase==="ended")return a;let r=async()=>{await j(e,"/v1/room/leave"),yt(o),W(`${U({...o,participant:s.seat})}?twice`,!0)},l=()=>Promise.resolve(_(Object.assign(o,{typedName:void 0})));return ue(i`Somebody called ${u(s.label)} is here already`,i`
    <p>So you are ${P(t,t.mine.seat)}. If you joined before, give up this second place and go back to your first.</p>${n.error("namesake")}
    <div class="actions">${N(e,"namesake","That is me",r)}${N(e,"namesake","I am somebody else",l)}</div>`)}var oo="no-contact-details-in-room",no=(e="")=>A("accent","Share this with everybody in the room?",i`
  <div class="stack tight">It has contact details, so it was not sent yet. Once shared, it stays in the room's log.
    <div class="actions"><button name="share" value=${e}>Yes, share it</button></div></div>`),Rs=e=>/^\+?[\d ()./-]+$/.test(e)&&!e.includes("(0)")?i`<a class="phone" href="tel:${e.replace(/[^\d+]/g,"")}">${u(e)}</a>`:u(e);function As(e){let{room:t,panel:o}=e;if(t.phase==="ended"||!t.upgraded)return a;let n=tt(t)?.phone??"",s=`${n?"Change":"Share"} my phone number`;if(o!=="phone")return I(e,"phone",s,{style:"small"});let r=i`<label>Your phone number<input name="phone" type="tel" autocomplete="tel" value=${n} />
    <small>Everybody in the room sees it, also those who join later.
      Empty the field to hide it again; it stays in the room's log.</small></label>`;return ke(e,"Save the number",r,l=>j(e,"/v1/room/phone",{phone:y(l,"phone")}))}async function Lo(e){let t=e.currentTarget,o=t.closest(".copyable")?.querySelector("input, textarea");if(!o)return;o.focus(),o.setSelectionRange(0,o.value.length);let n=navigator.clipboard?await navigator.clipboard.writeText(o.value).then(()=>!0,()=>document.execCommand("copy")):document.execCommand("copy");t.classList.toggle("copied",n),setTimeout(()=>t.classList.remove("copied"),3e3)}var Se=(e,t)=>i`<div class="link-field copyable">
  <label>${e}<input readonly .value=${t} /></label><button type="button" aria-description=${e} @click=${Lo}>Copy</button></div>`,Ue=e=>ct(e)?A("warn","This link works only on this computer","For a phone, the server needs an address that other devices can reach."):a;var vi=4,yi={answer:"answer",charter:"agree",time:"pick a time",plan:"agree",job:"agree"},Fo=(e,t)=>e.overview.people.find(({seat:o})=>o===t.seat);function bi(e,t){let o=Fo(e,t);return o?o.awaited?G(`yet to ${yi[o.awaited]}`,"warn"):o.coming==="no"?G("not coming"):o.answered?G("answered","good"):G("no answer"):a}var wi=(e,t)=>[t.you&&"you",t.owner&&"organizer",t.kind!=="person"&&!t.label.endsWith(")")&&t.kind,e.pack&&t.role,t.reissued&&`the organizer made ${B(t.reissued,"new link")} for them`].filter(Boolean).join(" \xB7 "),Re=class extends k{constructor(){super(...arguments);this.links={};this.showsAll=!1}async reissue({seat:o,label:n}){if(!confirm(`Make a new link for ${C(n)}? Their old one stops working, and everybody sees that you did this.`))return;let{seat:s}=this.context,{token:r}=await x("/v1/room/reissue",{token:s.token,body:{seat:o}});this.links={...this.links,[o]:we({room:s.room,hostKey:s.hostKey,participant:o,token:r},re().origin)}}async release({seat:o}){let{context:n}=this;await j(n,"/v1/room/release",{seat:o});let{room:s}=n;s.begin.can&&!s.open_ended&&xo(s)===0&&await j(n,"/v1/room/begin"),n.show("")}async expel({seat:o,label:n}){confirm(`Remove ${C(n)}? They lose their jobs and can no longer open the room.`)&&await j(this.context,"/v1/room/remove",{seat:o})}render(){let{room:o}=this.context,n=et(o).filter(({kind:m})=>m!=="device"),s=this.showsAll||n.length<=vi?n:n.filter(m=>{let c=Fo(o,m);return c?.awaited||c?.phone||m.reissued}),r=O(s,({seat:m})=>m,m=>this.renderMember(m)),l=o.open_ended?0:xo(o),d=i`<ul class="rows" ?hidden=${s.length===0}>${r}</ul>
      <div class="actions">
        <button class="small" ?hidden=${s.length===n.length} @click=${()=>this.showsAll=!0}>
          Show all ${n.length}</button>
        ${As(this.context)}</div>`;return T("People",d,l>0?i`<span class="muted">${l} still to join</span>`:void 0)}renderMember(o){let{context:n}=this,{room:s}=n,r=`person ${o.seat}`,l=Fo(s,o)?.phone,d=S(s)&&!o.you&&["person","agent"].includes(o.kind);return i`<li aria-label=${C(o.label)}>${At(s,o.seat)}
      <span class="grow"><strong>${u(o.label)}</strong> ${bi(s,o)}<small>${u(wi(s,o))}</small>
        ${l&&Rs(l)}</span>
      ${d?I(n,r,"Options",{style:"quiet",about:C(o.label)}):a}
      ${d&&n.panel===r?this.renderSteps(o,r):a}</li>`}renderSteps(o,n){let{context:s}=this,[r,l]=[this.links[o.seat],C(o.label)];return i`<div class="stack tight below" tabindex="-1" data-panel>
      ${o.state==="late"?a:i`${N(s,n,`Go on without ${l}`,()=>this.release(o))}
        <small class="muted">They can still read along, and join in again.</small>`}
      ${r?[Se(`Send this only to ${l}`,r),Ue(r)]:o.kind==="person"?N(s,n,`Make a new link for ${l}`,()=>this.reissue(o)):a}
      ${N(s,n,`Remove ${l}`,()=>this.expel(o),{style:"danger"})}${s.actions.error(n)}</div>`}};p([g({attribute:!1})],Re.prototype,"context",2),p([b()],Re.prototype,"links",2),p([b()],Re.prototype,"showsAll",2),Re=p([w("dd-room-people")],Re);var Es=e=>e.room.phase==="ended"||ae(e.room)||Xe(e.room)?.state!=="late"?a:T("The others went on without you",i`<p>You can read along and chat. To have a say and take a job, join in.</p>${e.actions.error("rejoin")}
    <div class="actions">${H(e,"rejoin","Count me in","/v1/room/rejoin",{},{style:"primary"})}</div>`);var $i=200,ki=({title:e,everybody:t,places:o,time:n})=>({title:e,everybody:t,places:t?void 0:o.length,time:n&&{start:n.start,end:bt(n),all_day:n.all_day}});function so(e,t){let o=(d,m)=>{let c=m.querySelector("dd-job-editor");return j(e,"/v1/room/jobs",{...c?.value,job_id:t?.id})},{when:n,times:s}=e.room.overview,r=()=>It((n?[n]:s).map(Z)),l=i`<dd-job-editor .job=${t&&ki(t)} .eventDay=${r}></dd-job-editor>
    ${t&&i`<small class="muted">With a new title or time, those who have the job are asked again.</small>`}`;return ke(e,t?"Save the job":"Add the job",l,o)}function Os(e,t){if(!S(e.room)||!e.room.upgraded)return a;let o=C(t.title),n=async()=>{confirm(`Remove \u201C${o}\u201D from the plan, for everybody?`)&&(await j(e,"/v1/room/jobs",{job_id:t.id,remove:!0}),e.show(""))};return[I(e,`edit ${t.id}`,"Correct the job",{about:o}),N(e,t.id,"Remove the job",n,{about:o,style:"danger"})]}function Ds(e){let t=i`<label>Place<input name="place" autocomplete="off" value=${e.room.overview.place} /></label>`;return ke(e,"Save the place",t,o=>j(e,"/v1/room/place",{place:Y($i,"The place",y(o,"place"))}))}var Jo=e=>S(e)&&(e.upgraded?e.overview.state==="answering":e.begin.can),qo=e=>e.upgraded?{now:!0}:{};function _s(e){let{room:t,actions:o}=e;if(!Jo(t))return a;let n=t.model&&t.begin.can&&(t.open_ended||t.begin.open_seats>0),s=t.overview.people.filter(({answered:d})=>d).length<2,r=t.upgraded?"The others can still answer.":"Nobody new can join after that.",l=(d,m)=>H(e,"begin",d,"/v1/room/begin",{...qo(t),helpers:m},{style:m||s?"":"primary"});return i`<div class="stack tight">
    ${l("Plan now",!1)}${n?l("Plan with AI helpers too",!0):a}
    <small class="muted">
      ${s?"So far, the plan would have only you.":"It goes on with those who have answered."} ${r}
      ${n?"AI helpers can write drafts for you. They cannot do anything in the real world.":""}</small>
    ${o.error("begin")}</div>`}var xi=2e3;function Ns({seat:e,door:t},o){if(o.text&&o.kind!=="image")return i`<p class="prose">${$(o.text)}</p>`;let n=s=>/^\/v1\/room\/media\/\w+$/.test(s)?gt(s,{token:e.token},r=>r.blob()):Promise.reject(new Error("not a picture of this room"));return i`<dd-surface .messages=${o.messages} .door=${t} .level=${3} .events=${[]} .media=${n}></dd-surface>`}var Ps=i`<div>${F("Automatic draft: may be wrong","warn")}</div>`;function Ci(e,t){let{room:o}=e,n=o.results.findLast(({need_id:s,replaced_by:r,draft:l})=>!l&&[s,r].includes(t.id));return!n?.replaced_by||!n.text||ts(e,n)?a:i`<p class="inset below prose"><span class="muted">${P(o,n.by)} wrote earlier:</span> ${$(n.text)}</p>`}var Wo=(e,t,o)=>H(e,t,"It needs doing again","/v1/room/say",{text:"This needs doing again.",needs:[o.id]},{about:C(o.title)});function Is(e,t,o){let{room:n}=e,[s,r]=[nt(n,t),xt(n,t)];return i`${s&&(!s.draft||r)?i`<div class="stack tight inset below result">
      ${o?i`<small class="muted">${P(n,s.by)}</small>`:a}
      ${s.draft?Ps:a}${Ns(e,s)}</div>`:a}
    ${Ci(e,t)}
    ${r&&s&&t.status==="committed"&&$e(n)?i`<div class="actions below">${H(e,t.id,"Mark done","/v1/room/done",{task_id:t.id},{about:C(t.title)})}</div>`:a}`}function Ti(e,t,o){let n=r=>{let l=r.target.closest("form")?.querySelector("[name=result]");l?.setRangeText(o.text??""),l?.focus()},s=(r,l)=>H(e,t,r,"/v1/room/result",{task_id:o.need_id,...l});return i`<div class="stack tight inset result">${Ps}${Ns(e,o)}
    <div class="actions">${s("Use it",{keep:!0})}
      ${o.text&&o.kind!=="image"?i`<button type="button" @click=${n}>Edit it</button>`:a}${s("Discard",{discard:!0})}</div></div>`}var ro=class extends Error{constructor(o){super("the note has contact details");this.finishing=o}};async function ji(e,t,o){try{await j(e,"/v1/room/result",t)}catch(n){throw n instanceof M&&n.details.policy===oo?new ro(o):n}}function Ms(e,t){let{room:o,actions:n}=e,[s,r,l]=[`result ${t.id}`,nt(o,t),t.id],d=r&&!r.draft&&r.kind!=="image"?r.text??"":"",m=n.submit(s,async ee=>{let Ke=Y(xi,"The note",y(ee,"result")),uo=ee.has("done")||ee.get("share")==="done",sr=Ke?{task_id:l,text:Ke,share:ee.has("share")||void 0}:{task_id:l,discard:!0};Ke!==d?await ji(e,sr,uo):r?.draft&&uo?await j(e,"/v1/room/result",{task_id:l,discard:!0}):t.recheck&&await j(e,"/v1/room/result",r?.draft?{task_id:l,discard:!0}:{task_id:l,keep:!0}),uo&&await j(e,"/v1/room/done",{task_id:l})}),[c,h]=[n.busy(s),t.status==="done"],f=t.recheck?i`<button class="primary" ?disabled=${c}>Yes, this is right</button>${h?Wo(e,s,t):a}`:i`${h?a:i`<button class="primary" name="done" ?disabled=${c}>Mark done</button>`}<button ?disabled=${c}>Share the note</button>`,v=n.failure(s),E=i`<form class="stack tight" aria-label=${C(t.title)} @submit=${m}>
    ${r?.draft?Ti(e,s,r):a}
    <textarea name="result" rows="2" aria-label="Note for the others" placeholder="Anything the others should know? (optional)" .value=${d}></textarea>
    ${v instanceof ro?no(v.finishing?"done":""):n.error(s)}
    <div class="actions">${f}</div></form>`;return h&&!t.recheck?i`<details class="question"><summary>Done: ${$(t.title)}</summary>${E}</details>`:i`<div class="stack tight question"><h3 class="job">${$(t.title)}</h3>
    ${t.detail&&t.detail!==t.title?i`<p class="muted">${$(t.detail)}</p>`:a}${E}</div>`}function Bs(e){let{room:t}=e,o=se(t).filter(({assignee:n,status:s,recheck:r})=>!r&&n===t.mine.seat&&["committed","done"].includes(s));return o.length===0||t.phase==="ended"?a:T("Your jobs",O(o,({id:n})=>n,n=>Ms(e,n)))}function Ls(e){let{room:t}=e,o=Tt(t);return o.length===0?a:ue("Still right?",i`<p class="muted">This was for the earlier date. Now: ${ge(t.overview)}. Change the note if you need to.</p>
    ${O(o,({id:n})=>n,n=>Ms(e,n))}`)}var Fs=e=>e.places.filter(({state:t})=>t==="proposed"||t==="agreed"),io=(e,t)=>t.places.some(({seat:o})=>o===e.mine.seat),ao=(e,t,o,n,s="")=>Te(e,t.id,o,"/v1/room/answer",[{jobs:{[t.id]:n}}],{about:C(t.title),style:s}),Ho=(e,t,o,n)=>H(e,t.id,i`<span>${o}</span>`,"/v1/room/job",n,{about:C(t.title)});function Si(e,t,o){let{room:n}=e,s=u(Je(o)),r=Ho(e,t,i`Take over from ${s}`,{need_id:o.need_id,want:"take"});if(oe(n,o.seat)?.kind!=="person")return r;let l=n.overview.jobs.map(d=>{let m=Fs(d).find(({seat:h})=>h===n.mine.seat),c=i`Swap for “${$(d.title)}” with ${s}`;return m&&Ho(e,t,c,{need_id:m.need_id,want:"swap",for:o.need_id})});return[r,l]}function Ri(e,t){let{room:o}=e,n=Ne(o,t),s=n.filter(({status:h})=>h==="done").map(h=>Wo(e,t.id,h));if(t.places.every(({state:h})=>h==="done"))return s;let r=o.overview.you.jobs[t.id]??(t.time?"refuse":"any"),l=Le(t).length>0,d=$e(o)&&!l&&!io(o,t)?Fs(t):[],c=o.model&&o.seats.some(({kind:h,owner:f})=>h==="helper"&&!f)&&n.find(h=>h.status!=="done"&&!xt(o,h));return[l&&!io(o,t)?ao(e,t,"I'll do it","take"):a,r==="any"?a:ao(e,t,"Only if needed","any"),r==="refuse"&&!io(o,t)?a:ao(e,t,"I can't","refuse"),d.map(h=>Si(e,t,h)),c?Ho(e,t,"Have an AI helper write a draft",{need_id:c.id,want:"helper"}):a,s]}function Ai(e,t){let{room:o}=e,n=[...new Set(Ne(o,t).flatMap(r=>r.refusers))],s=e.panel!=="jobs"||t.id===o.overview.jobs[0]?.id;return i`${n.length>0?i`<small class="muted below">${Rt(o,n)} can't</small>`:a}
    <div class="actions below" tabindex="-1" ?data-panel=${s}>
      ${me(o)?a:Ri(e,t)}${Os(e,t)}</div>`}function lo(e,t){return Ne(e.room,t).map(o=>i`
    ${o.recheck?i`<p class="asked job below">${Ct(o)}</p>`:a}
    ${Is(e,o,t.places.length>1)}`)}function mo(e,t){let{room:o,panel:n,actions:s}=e;if(!ae(o)||t.everybody&&!S(o))return lo(e,t);if(n===`edit ${t.id}`)return i`<div class="below">${so(e,t)}</div>`;let r=n==="jobs"||n===`job ${t.id}`,l=!r&&o.overview.state!=="answering"&&Le(t).length>0&&!io(o,t),d=I(e,`job ${t.id}`,"Change",{style:"quiet",about:C(t.title)});return i`${l?ao(e,t,"I'll do it","take","small"):a}
    ${n==="jobs"?a:d}${lo(e,t)}
    ${r?Ai(e,t):a}${s.error(t.id)}`}function zo(e,t){let[o]=Ie(e.room).flatMap(n=>Pe(e.room,n));return o?We(e,"plan",t,[o],!1):a}function Ei(e,t,o){let{room:n}=e,s=o.asked_by??"",r=Vt(e,o),l=m=>Vt(e,m)===s&&Co(m,t)===r,d=r&&se(n).find(l);return i`<p class="inset">
    ${s===n.mine.seat?"You ask":i`${P(n,s)} asks`} to take over “${$(o.title)}”.
    ${d?i`${P(n,r)} would do “${$(d.title)}” instead.`:a}</p>`}var Js=(e,t)=>se(e.room).filter(o=>o.asked_by&&o.asked_by===Co(o,t)).filter(o=>o.asked_by!==Vt(e,o)).map(o=>Ei(e,t,o));function Oi(e,t){let o=n=>{let s=t.jobs.find(({need_id:l})=>l===n.need_id)?.seat;if(s===void 0)return n.state==="proposed"?{...n,state:"open",seat:""}:n;let r=s===n.seat?n.booked:void 0;return{...n,state:"proposed",seat:s,name:s&&ne(e,s),booked:r}};return e.overview.jobs.map(n=>({...n,places:n.places.map(o)}))}function qs(e){let{room:t}=e,o=Ie(t);if(!(o.length<2))return O(o,({id:n})=>n,(n,s)=>{let r=t.overview.state==="choosing"?[]:Pe(t,n);return i`<div class="stack plan" role="group" aria-label=${C(n.label)}>
      <h3>${u(n.label)}</h3>${Js(e,n)}
      ${st(Oi(t,n),t.mine.seat,s===0?l=>mo(e,l):void 0)}
      ${n.accepted.length>0?i`<p class="muted">Agreed so far: ${Rt(t,n.accepted)}.</p>`:a}
      ${r.length>0?We(e,"plan","I agree",r,!0):a}</div>`})}function Di(e){if(!He(e.room))return a;let{company:t,terms:o}=Kt(e);return i`<div class="muted">${u(ss(e))} You agree to plan this ${t}. ${o}</div>`}function Ws(e){let{room:t}=e,{you:o,jobs:n,digest:s}=t.overview,[r,...l]=Ie(t);if(l.length>0&&!He(t))return a;let d=r?Js(e,r):[];if(o.next!=="agree")return d;let m=n.filter(h=>Fe(h,o.seat)),c=m.map(({title:h},f)=>i`${f>0?", ":""}<strong>${$(h)}</strong>`);return i`${d}${m.length>0?i`<p>The others will count on you for: ${c}</p>`:a}
    ${Di(e)}
    ${Te(e,"plan","I agree","/v1/room/agree",[{digest:s}],{style:"primary"})}
    ${d.length>0?zo(e,"Keep it as it was"):a}`}function _i(e,t){let{room:o}=e,{when:n,state:s}=o.overview;return t.id===n?.id&&s!=="choosing"?a:N(e,"times","Pick",async()=>{await j(e,"/v1/room/times",{choose:t.id}),o.upgraded&&Jo(o)&&await j(e,"/v1/room/begin",qo(o))},{style:"small",about:R(t)})}function Hs(e){let t=i`<dd-room-time-picker .given=${St(e.room)}></dd-room-time-picker>
    <p class="muted">Everybody is asked about a new time. Their answers about the others stay.</p>`;return ke(e,"Save the date",t,(o,n)=>j(e,"/v1/room/times",{times:Wt(n)}))}function Ni(e){let{room:t}=e,o=t.when.state==="choose"?"Too few answers to compare times":"No time suits everybody",n=S(t)?"You":u(kt(t));return i`${A("warn",o,i`${n} can pick a time anyway, or suggest others.`)}
    ${S(t)?I(e,"times","Suggest other times"):a}`}function zs(e){let{room:t,actions:o}=e,{overview:n}=t,s=n.state==="choosing";if(n.times.length<2&&!s)return a;let r=ce(e),l=jo(n,S(t)&&!r?d=>_i(e,d):void 0);return i`<details ?open=${!r&&(s||!n.when)}>
      <summary>Who can come when</summary>${l}</details>
    ${s&&!r?Ni(e):a}${o.error("times")}`}var Us=e=>e.overview.you.next==="agree"&&!S(e);function Pi(e){let{room:t}=e,{jobs:o,place:n}=t.overview,s=t.mine.asks.filter(({kind:d})=>d==="charter"),r=[I(e,"times","Change the date"),t.upgraded?I(e,"place",n?"Change the place":"Set the place"):a,I(e,"new job","Add a job")],l=i`${s.length>0?We(e,"plan","Count me out",s,!1):a}
    <p class="muted">For another date or a new job, ask ${u(kt(t))} in the chat.</p>`;return i`<div class="stack tight inset" tabindex="-1" data-panel>
    <h3>${Us(t)?"What is wrong?":"What do you want to change?"}</h3>
    ${I(e,"answers","Change my answer")}
    ${o.length>0?I(e,"jobs","Change a job"):a}
    ${zo(e,"Split the jobs another way")}${S(t)?r:l}</div>`}var Ii={changes:Pi,times:Hs,place:Ds,"new job":so};function Mi(e){let{change:t}=e;return!t||!e.needs.some(({id:o,assignee:n,status:s})=>t.needs.includes(o)&&!n&&s!=="replaced")?a:i`<p class="muted">${t.seat==="host"?a:i`${P(e,t.seat)} made a change: `}${$(t.text)}</p>`}function Bi(e){let{room:t,actions:o,panel:n}=e;if(!ae(t))return a;let s=Ie(t).length,r=s>1?"None of these":"Not this plan",l=t.mine.objects&&s===0&&t.plan_notes.length>0;return i`${Mi(t)}${ce(e)?a:[Ws(e),_s(e)]}
    ${l?H(e,"plan","Look again at the plans I turned down","/v1/room/reconsider",{}):a}
    ${o.error("plan")}
    ${I(e,"changes",Us(t)?r:"Change something")}
    ${Ii[n]?.(e)}`}function Ys(e){let{room:t,panel:o}=e,{overview:n}=t,s=ce(e),r=o==="jobs"||o.startsWith("edit "),l=Mn(n,{belowTime:zs(e),jobs:eo(e)&&!r?a:qs(e),afterJob:d=>(s&&!r?lo:mo)(e,d),footer:s&&!S(t)?a:Bi(e)});return i`<div class=${n.you.next&&!s?"turn":""}>${l}</div>`}var Vs=({room:e})=>e.sets.length===0?a:T("In common",e.sets.map(t=>i`<div class="stack tight"><h3>${u(t.label)}</h3>
  ${t.values.length>0?i`<ul class="shared">${t.values.map(o=>i`<li>${u(o)}</li>`)}</ul>`:i`<p>${t.count||"Nothing"} in common</p>`}</div>`));var Li=["Answer","Agree","Do it"],Fi={answering:0,choosing:1,planning:1,deciding:1,agreed:2,ended:3},Uo=e=>e.overview.you.next!==""||Tt(e).length>0||_o(e).length>0;function Ji(e){let{state:t,you:o,people:n}=e.overview,{brief_closes:s=""}=e.mine,r=Date.parse(s),l=t==="answering"&&r>Date.now()&&r<Date.parse(e.closes),d=e.upgraded?" The others can still answer after that.":"",m=se(e),c=m.filter(({recheck:v})=>v).length,h=!Uo(e),f=h&&t!=="answering"&&n.some(({awaited:v})=>v);return[l&&`On ${De(s)}, the room goes on with those who have answered.${d}`,c>0&&`${B(c,"job needs","jobs need")} checking for the new date.`,c===0&&m.length>0&&m.every(({status:v})=>v==="done")&&"Every job is done.",f&&S(e)&&"No reply? Under People, you can go on without somebody.",h&&o.counted_in&&t!=="agreed"&&!S(e)&&"Your answer is in. You are asked again only if the time or your job changes."].filter(v=>v!==!1)}function Ks(e){if(e.phase==="ended")return a;let{state:t,headline:o}=e.overview,n=me(e)?0:Fi[t],s=(r,l)=>i`<li class=${l<=n?"reached":""} aria-current=${l===n?"step":a}>${r}</li>`;return i`<ol class="progress" aria-label="Progress">${Li.map(s)}</ol>
    <p class="for-you" role="status">${q("info")}
      <span class="grow">${u(o)} ${Ji(e).map(r=>i`<small>${r}</small>`)}</span></p>`}var Yo="/v1/room/notify",Qs="Keep this page open instead",Vo=e=>`room/${encodeURIComponent(e)}/`;async function Ko(e){if(!wn||!("PushManager"in window)||!("Notification"in window))return"unsupported";if(Notification.permission==="denied")return"denied";try{return bo()&&await(await ut(Vo(e)))?.pushManager.getSubscription()?"on":"off"}catch{return"unsupported"}}async function Gs(e,t){let o=bo()?await ut(Vo(e)):void 0;!o||await o.pushManager.getSubscription()||await yo(o,n=>t(Yo,n),Qs)}async function Zs(e,t,o){t&&await bn();let n=await(t?$n:ut)(Vo(e));if(!n)return;let s=await n.pushManager.getSubscription();if(s&&(await s.unsubscribe(),await o(Yo,{url:s.endpoint}).catch(()=>{})),!t)return void await n.unregister();await yo(n,r=>o(Yo,r),Qs).catch(async r=>{throw await n.unregister(),r})}var lt=class extends k{constructor(){super(...arguments);this.post=(o,n)=>x(o,{token:this.context.seat.token,body:n});this.notifying=new L(this,async()=>{let{room:o}=this.context.seat;return await Gs(o,this.post).catch(()=>{}),Ko(o)});this.saved=()=>{let o=this.querySelector("[name=passphrase]");if(o?.value)return o.form?.requestSubmit();_(Object.assign(this.context.seat,{linkSaved:!0})),this.dispatchEvent(new Event("saved"))};this.toggle=o=>{let{seat:n,actions:s}=this.context,r=o.target;s.run("notify",()=>Zs(n.room,r.checked,this.post).finally(async()=>{r.checked=await Ko(n.room)==="on",this.notifying.reload()}))}}render(){let{seat:o,room:n}=this.context,s=we(o,re().origin),r=i`<p><strong>This is not the link for guests.</strong> It gets you back in from any phone or browser.
      Send it only to yourself: whoever has it can answer as you.</p>
      ${Se("Your own link",s)}${Ue(s)}`;if(n.phase==="ended")return D("Your own link",r);let l=S(n),d=i`${r}${l?i`<dd-room-passphrase .token=${o.token}></dd-room-passphrase>`:a}`,m=i`<div class="actions"><button @click=${this.saved}>I have saved it</button></div>`,c=l?"Your own link and passphrase":"Your own link";return i`<div class="stack">
      ${o.linkSaved||!l?D(c,d):T("Keep your own link",i`${d}${m}`)}
      ${this.renderSwitch()}
      <dd-seat-clients .seat=${o}></dd-seat-clients></div>`}renderSwitch(){let{actions:o}=this.context,{value:n="unsupported"}=this.notifying;return n==="unsupported"?a:i`<div class="card card-body"><label class="choice">
        <input type="checkbox" role="switch" .checked=${n==="on"} ?disabled=${n==="denied"||o.busy("notify")} @change=${this.toggle} />Notify me when it is my turn</label>
      ${n==="denied"?i`<small class="muted">Allow notifications for this site in your browser's settings first.</small>`:a}${o.error("notify")}</div>`}};p([g({attribute:!1})],lt.prototype,"context",2),lt=p([w("dd-room-return")],lt);var co=e=>ct(e)?`${re().origin}/${new URL(e).hash}`:e,Ye=class extends k{constructor(){super(...arguments);this.personal="";this.door=new L(this,()=>this.fetchDoor("/v1/coalition/door"));this.invite=async()=>{let{invitations:o}=await x("/v1/invitations",{token:this.context.seat.token,body:{kind:"member",count:1}});this.personal=o[0]?.link??""};this.replace=async()=>{confirm("Replace the code? The old code and link stop working. Those who have joined stay.")&&(this.door.value=await this.fetchDoor("/v1/room/code",{}))}}async fetchDoor(o,n){let{seat:s}=this.context,r=await x(o,{token:s.token,body:n});return _(Object.assign(s,{code:r.code})),r}render(){let{context:o}=this,n=o.room.upgraded?"the event is over":"there is a plan";return this.door.render(({code:s,link:r})=>i`<div class="stack">
      ${Se("Link to the room",co(r))}${Ue(co(r))}
      <div class="invite">${_n(co(r),"QR code of the room's link")}
        <div><p class="short-code">${s}</p><p class="muted">Anybody with this code or the link can join, until ${n}.</p></div></div>
      <details><summary>More ways to invite</summary><div class="stack tight">
        ${this.personal?Se("Link for one person",co(this.personal)):a}${o.actions.error("invite")}
        <div class="actions">${N(o,"invite","Make a link for one person",this.invite)}${N(o,"invite","Replace the code",this.replace)}</div></div></details>
    </div>`)}};p([g({attribute:!1})],Ye.prototype,"context",2),p([b()],Ye.prototype,"personal",2),Ye=p([w("dd-room-share")],Ye);var qi={open:"",wanted:"signed up",proposed:"not confirmed",agreed:"",done:"done"};function Wi(e,t){let o=e.needs.find(({id:r})=>r===t.need_id),n=o?.recheck?Ct(o):qi[t.state],s=t.booked?` for ${R(t.booked)}`:"";return`${Je(t)}${s}${n&&` (${n})`}`}function Hi(e,t){let o=[...Ot(t).map(r=>Wi(e,r)),Dt(t).toLowerCase()].filter(Boolean),n=Ne(e,t).flatMap(r=>{let l=nt(e,r);if(!l?.text||l.draft)return[];let d=t.places.length>1&&t.places.find(({need_id:m})=>m===r.id)?.name;return(d?`${d}: ${l.text}`:l.text).split(`
`)}),s=t.time?` (${R(t.time)})`:"";return[`- ${t.title}${s}: ${o.join(", ")}`,...n.map(r=>`  ${r}`)]}function Qo(e){return[..._t(e.overview).map(([o,n])=>`${o}: ${n.join(", ")}`),"",...e.overview.jobs.flatMap(o=>Hi(e,o))].join(`
`).trimEnd()}var Go=({overview:e})=>e.when!==null&&e.state!=="choosing";function Xs(e){let{overview:t}=e;return[e.ended==="cancelled"?`Cancelled: ${t.title}`:t.title,`When: ${ge(t)}${fe(t)&&!Go(e)?" (not confirmed)":""}`,...t.place?[`Where: ${t.place}`]:[],Qo(e)].join(`
`)}var zi=75,Ui=864e5,po=e=>e.toWellFormed().replace(/[\\;,]/g,"\\$&").replace(/\r\n|[\r\n\u2028\u2029]/g,"\\n").replace(/[^\P{Cc}\t]/gu,"");function Yi(e){let t=new TextEncoder,[o,n]=["",0];for(let s of e){let r=t.encode(s).length;n+r>zi&&([o,n]=[`${o}\r
 `,1]),o+=s,n+=r}return`${o}\r
`}var ho=e=>new Date(e).toISOString().replace(/[-:]|\.\d+/g,"");function Vi(e){let t=bt(e);if(!e.all_day)return[`DTSTART:${ho(e.start)}`,...t?[`DTEND:${ho(t)}`]:[]];let o=(n,s=0)=>ho(Date.parse(n.slice(0,10))+s).slice(0,8);return[`DTSTART;VALUE=DATE:${o(e.start)}`,`DTEND;VALUE=DATE:${o(t??e.start,Ui)}`]}function Ki(e){let{title:t,place:o,jobs:n,you:s}=e.overview,r=fe(e.overview),l=r&&e.when.suggested?{...r,end:r.start}:r,d=n.flatMap(m=>{let c=m.places.find(({seat:f})=>f===s.seat);if(!m.time||!(c||m.everybody))return[];let h=!c||c.state==="agreed"||c.state==="done";return[{suffix:`-${m.id}`,title:`${m.title} (${t})`,time:m.time,place:o,settled:h}]});return[...l?[{suffix:"",title:t,time:l,place:o,settled:Go(e)}]:[],...d]}function Zo(e,t=[]){let o=Ki(e),n=t.filter(s=>!o.some(({suffix:r})=>r===s.suffix));return[...o,...n.map(s=>({...s,gone:!0}))]}function er(e,t,o,n=0,s=[]){let r=t.ended==="cancelled",l=Zo(t,s).flatMap(({suffix:m,title:c,time:h,place:f,settled:v,gone:E})=>["BEGIN:VEVENT",`UID:${po(e+m)}@deliberd`,`DTSTAMP:${ho(o)}`,`SEQUENCE:${t.when.revision+n+(r?1:0)}`,...Vi(h),`STATUS:${r||E?"CANCELLED":v?"CONFIRMED":"TENTATIVE"}`,`SUMMARY:${po(c)}`,...f?[`LOCATION:${po(f)}`]:[],`DESCRIPTION:${po(Qo(t))}`,"END:VEVENT"]);return l.length===0?void 0:["BEGIN:VCALENDAR","VERSION:2.0","PRODID:-//deliberd//Rooms//EN",...l,"END:VCALENDAR"].map(Yi).join("")}function tr(e){let{room:t,seat:o}=e,n=()=>Zo(t,o.calendar),s=n().length>0;if(!s&&t.overview.times.length>0&&t.phase!=="ended")return a;let r=Xs(t),l=t.title.match(/[\p{L}\p{M}\p{N}]+/gu)?.join("-")??"plan",d=()=>er(o.room,t,Date.now(),os(e),o.calendar)??"";return T("Take it with you",i`<div class="stack tight copyable">
    <textarea class="summary" readonly aria-label="Summary" rows="2" .value=${r}></textarea>
    <div class="actions"><button @click=${Lo}>Copy for a chat</button>
      ${s?i`<button @click=${()=>{ft(`${l}.ics`,d(),"text/calendar;charset=utf-8"),_(Object.assign(o,{calendar:n()}))}}>Add to calendar</button>`:a}</div></div>`)}var Qi=(e,t)=>i`<li>${At(e,t.seat)}<div class="bubble">
  <div class="row"><strong>${P(e,t.seat)}</strong>${t.by==="agent"?F("Agent","accent"):a}<span class="muted">${Be(t.at)}</span></div>
  <p class="prose">${$(t.text)}</p></div></li>`,Gi=({policy:e,explain:t})=>e===oo?no():A("warn","This was not sent",u(t)),pe=class extends k{constructor(){super(...arguments);this.words="";this.dismissedAdvice="";this.actions=new J(this);this.lastSent="";this.send=this.actions.submit("say",async o=>{let{room:n,seat:s}=this.context;this.stopped=this.suggestion=void 0,this.lastSent=Y(500,"The message",this.words.trim());let r={text:this.lastSent,via:this.via,share:o.has("share")||void 0};this.stopped=(await x("/v1/room/say",{token:s.token,body:r})).stopped,!this.stopped&&([this.words,this.via]=["",void 0],n.model&&$e(n)&&this.suggest(this.lastSent))});this.take=({detail:o})=>{[this.words,this.via]=[o.words,o.via],this.querySelector("[name=text]")?.focus()}}updated(){let[o,n]=[this.querySelector(".talk"),this.context.room.talk.at(-1)?.id];o&&this.lastShown!==n&&(o.scrollTop=o.scrollHeight),this.lastShown=n}async suggest(o){let n=await x("/v1/room/suggest",{token:this.context.seat.token,body:{text:o}}).catch(()=>{});o===this.lastSent&&(this.suggestion=n?.suggestion)}render(){let{room:o}=this.context,n=o.talk.filter(s=>!s.automatic);return o.phase==="ended"&&n.length===0?a:T("Chat",i`
      ${n.length>0?i`<div class="talk" role="log" aria-label="Messages" tabindex="0"><ul>${n.map(s=>Qi(o,s))}</ul></div>`:a}
      ${o.phase==="ended"?a:this.renderForm(o)}`,o.phase==="ended"?void 0:i`<span class="muted">Messages never change the plan</span>`)}renderForm(o){let n=this.actions.busy("say");return i`<form class="stack tight" @submit=${this.send}>
      <div class="link-field"><label>Message to the room
        <input name="text" required autocomplete="off" ?readonly=${n} .value=${z(this.words)} @input=${s=>this.words=s.target.value} /></label>
        <button ?disabled=${n}>Send</button></div>
      <div class="actions"><dd-room-reader .token=${this.context.seat.token} .voice=${o.voice} .photo=${o.photo} @reading=${this.take}></dd-room-reader></div>
      ${this.stopped?Gi(this.stopped):a}${this.actions.error("say")}
      ${this.suggestion?this.renderSuggestion(this.suggestion,"your message"):this.renderAdvice()}
    </form>`}renderAdvice(){let{advice:o}=this.context.room.mine;return!o||JSON.stringify(o)===this.dismissedAdvice?a:this.renderSuggestion(o,"the room's talk")}renderSuggestion(o,n){let{context:s}=this,r=()=>{this.suggestion=void 0,this.dismissedAdvice=JSON.stringify(o)},l=async()=>{o.want==="times"?s.show(S(s.room)?"changes":"answers"):await j(s,"/v1/room/job",{need_id:o.need_id,want:o.want}),r()},d=o.want==="times"?"change your times":i`${o.want==="take"?"take":"turn down"} “${$(ot(s.room,o.need_id))}”`;return A("accent",i`Do you want to ${d}?`,i`<div class="stack tight">An AI model guessed this from ${n}. Nothing has changed yet.
      <div class="actions">${N(s,"suggestion","Yes, change it",l)}<button type="button" @click=${r}>No, just chatting</button></div>
      ${s.actions.error("suggestion")}</div>`)}};p([g({attribute:!1})],pe.prototype,"context",2),p([b()],pe.prototype,"words",2),p([b()],pe.prototype,"stopped",2),p([b()],pe.prototype,"suggestion",2),p([b()],pe.prototype,"dismissedAdvice",2),pe=p([w("dd-room-talk")],pe);var Xo=matchMedia("(max-width: 50rem)"),Ve=class extends k{constructor(){super(...arguments);this.panel="";this.feed=new to(this,()=>this.seat.token);this.actions=new J(this);this.settle=new Cn(this);this.redraw=()=>this.requestUpdate()}connectedCallback(){super.connectedCallback(),this.unwatch=rn(this.redraw),Xo.addEventListener("change",this.redraw)}disconnectedCallback(){super.disconnectedCallback(),this.unwatch?.(),Xo.removeEventListener("change",this.redraw)}willUpdate(){this.settle.watch(ns(this.feed.state?.room))}updated(o){let n=this.feed.state?.room;if(!n?.overview)return;let s={goal:n.title,name:Xe(n)?.label};(this.seat.goal!==s.goal||this.seat.name!==s.name)&&_(Object.assign(this.seat,s)),Tn(this,Uo(n)?`Your turn: ${n.title}`:n.title),o.has("panel")&&this.updateComplete.then(()=>this.querySelector("[data-panel]")?.focus())}render(){let{seat:o,actions:n,panel:s,feed:{state:r,error:l}}=this,d=c=>{(c||this.panel===s)&&(this.panel=c)},m=V($(o.goal??"Room"));return ie(l)===401||r&&!r.room?i`${m}${A("warn","This link no longer opens the room","You have left or were removed, the organizer has made you a new link, or the room ended a while ago. Ask the organizer.")}${Mo(o)}`:r?.room&&!r.room.overview?i`${m}${A("warn","This server has an older version of the room",i`<a href=${we(o,re().origin)}>Open the room at that server</a>, or reload the page.`)}`:r?.room?this.renderRoom({room:r.room,state:r,seat:o,actions:n,panel:s,show:d,armed:this.settle.armed,door:Xo.matches?"compact":"wide"}):i`${m}${l?gn(l):a}${fn("Opening the room\u2026")}`}renderRoom(o){let{room:n}=o,r=S(n)&&(n.upgraded||Pn(o))?i`<dd-room-share .context=${o}></dd-room-share>`:void 0,l=n.begin.can&&(n.open_ended||n.begin.open_seats>0),d=i`<dd-room-return .context=${o} @saved=${this.redraw}></dd-room-return>`,m=S(n)&&!this.seat.linkSaved&&n.begin.can&&me(n);return i`${V($(n.title),i`You are ${P(n,n.mine.seat)}`)}${Ks(n)}${this.renderConnection()}
      <div class="room-columns">
        <div class="stack">
          ${m?d:a}
          ${ks(o)}${Ss(o)}${Ys(o)}${Es(o)}
          ${ce(o)?i`<dd-room-answer .context=${o}></dd-room-answer>`:a}
          ${rs(o)}${Ls(o)}${r&&l?T("Invite the others",r):a}
          ${Me(n.title,n.goal,!me(n)||jt(n.slots))}
          ${Vs(o)}${Bs(o)}${ce(o)?a:tr(o)}
        </div>
        <div class="stack">
          ${S(n)&&!m?d:a}
          <dd-room-people .context=${o}></dd-room-people><dd-room-talk .context=${o}></dd-room-talk>
          ${S(n)?a:d}
          ${Ts(o)}${ys(o)}${fs(o)}
          ${r&&!l?D("Invite somebody else",r):a}${gs(o,[...this.feed.surfaces.values()])}${xs(o)}
        </div>
      </div>`}renderConnection(){let{online:o,origin:n}=re();return!o||this.feed.error?A("warn","Reconnecting","The room may be out of date. Nothing that you have sent is lost."):n===sn?a:i`<p class="muted moved">The page has moved to another server. If a reload fails, <a href=${we(this.seat,n)}>open the room at ${new URL(n).host}</a>.</p>`}};p([g({attribute:!1})],Ve.prototype,"seat",2),p([b()],Ve.prototype,"panel",2),Ve=p([w("dd-room")],Ve);var en=Ae`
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
`;var or=Ae`
.rooms {
  max-width: 70rem; padding-bottom: 3rem;
  dd-room-join { justify-self: center; width: 100%; max-width: 32rem; }
  dd-room-talk:not(:has(*)) { display: none; }
  .room-columns { display: grid; grid-template-columns: minmax(0, 1fr) 23rem; gap: 1rem; align-items: start; }
  dd-room-start:has(dd-room-time-picker) + .stack { display: none; }
  .notice p + p { margin-top: 0.5rem; }
  .card { overflow-wrap: anywhere; }
  small.muted { font-size: 0.8125rem; }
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
    &, dd-room, .room-columns, :is(.room-columns, dd-room-return) > .stack { gap: 0.5rem; }
    .room-columns { grid-template-columns: minmax(0, 1fr); }
    .card > header { padding: 0.5rem 0.75rem; }
    .card-body { gap: 0.6rem; padding: 0.6rem 0.75rem; }
    .fold > summary { padding-inline: 0.75rem; }
    .invite .qr { width: 6.5rem; height: 6.5rem; }
  }
}
`;document.adoptedStyleSheets.push(...[To,or].flatMap(({styleSheet:e})=>e??[]));en.styleSheet&&document.adoptedStyleSheets.push(en.styleSheet);Promise.allSettled([an(),On()]);var jg=()=>i`<dd-room-lobby></dd-room-lobby>`,Sg=e=>i`<dd-room-join .code=${e}></dd-room-join>`,nr=e=>x("/v1/rooms",{token:e}).then(()=>"none",ie);async function Zi(e){let t=Ze(e.room,e.participant);return t?t.token!==e.token&&await nr(t.token)===401&&await nr(e.token)==="none"?_({...t,token:e.token}):t:_(e)}async function Rg(e,t,o){let[n,s]=[o.get("token"),o.get("host")],r=n&&s?await Zi({room:e,participant:t,token:n,hostKey:s,linkSaved:!0}):Ze(e,t);return r&&n&&W(U(r),!0),r?i`<dd-room .seat=${r}></dd-room>`:o.has("twice")?i`${V("Get back in")}${vo("key","Your second place is free again",i`<p>Use the browser in which you first joined, or open “Your own link” if you saved it there.</p><p>If you have neither, ask the organizer to make you a new link, under People.</p>`)}`:i`${V("Room")}${Pt(te().filter(l=>l.room===e))}${vo("key","This address works only in the browser that joined",i`<p>${Nt}</p><p>New here? Ask for the room's link or code, and <a href="#/rooms">join with it</a>.</p>`)}`}export{Sg as joinPage,jg as lobbyPage,Rg as roomPage};
