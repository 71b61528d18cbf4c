import{$ as vt,T as k,U as _,V as O,W as I,X as Ie,Y as ft,Z as gt,_ as yt,aa as $t}from"./chunk-CPCP3HUT.js";import{d as Oe,g as Me}from"./chunk-R5YIMC7N.js";import{a as V,c as lt}from"./chunk-CFBJNDXE.js";import{c as mt,n as ht,o as ut,r as M}from"./chunk-DFHXL7VM.js";import"./chunk-4THLQ3FP.js";import"./chunk-KKFROWWH.js";import{c as E}from"./chunk-NF6BKLUB.js";import{b as Re}from"./chunk-CHLR3SY2.js";import"./chunk-NQB6JH75.js";import{a as S}from"./chunk-7LTOMD5K.js";import{D as _e,V as Le,W as ot,ba as T,d as Pe,da as pt,p as tt,q as it,r as rt,u as nt,w as st}from"./chunk-XOBUJ33R.js";import{a as et}from"./chunk-PUV56M67.js";import"./chunk-WPWUQL6C.js";import{a as z}from"./chunk-VSZTZLZN.js";import"./chunk-V32FL5F2.js";import{k as Ae}from"./chunk-6EMLPBHQ.js";import{c as C,d as at,e as U,j as ye,k as ae}from"./chunk-66ZHKIMV.js";import{A as G,a as m,c as o,f as d,h as w,i as g,j as v,k as Te,n as f,o as K,q as R,r as $,u as D,v as ct,w as Se,y,z as dt}from"./chunk-RXPSTJXB.js";async function We(n,i){let e=[],t;do{let r=await E(n,{limit:500,after:t});e.push(...r[i]??[]),t=r.next}while(t);return e}async function ve(n){let i=await E("registry.domain",{domain:n});return{...i,domain:n,owners:i.owners??[]}}async function Nt(){let n=await We("registry.domains","domains");return Promise.all(n.map(i=>ve(i.domain)))}var F=async n=>(await E("registry.keys",{id:n})).keys,je=n=>n.catch(i=>{if(!(i instanceof Pe&&!i.transient))throw i}),Y=n=>/^(registry|membership)\./.test(n.type),J=({id:n,kind:i,operator:e})=>i==="human"&&n.startsWith(e)&&/^::sso(-\d+)?$/.test(n.slice(e.length)),A=class n{#e;#t;#i;constructor({me:i,lead:e,version:t,principals:r,grants:s,domains:a}){[this.me,this.lead,this.version,this.domains]=[i,e,t,a],this.active=r.filter(c=>c.active),this.#e=new Map(r.map(c=>[c.id,c])),this.#t=Map.groupBy(s,c=>c.principal),this.#i=Map.groupBy(this.active.filter(c=>c.kind==="agent"),c=>c.owner??"")}static async fetch(){let i=Le();if(!i)throw ot();let[e,{now:t},r,s,a]=await Promise.all([F(i.id),lt(),We("registry.list","principals"),We("registry.grants","grants"),Nt()]),c=e.some(p=>p.kid===i.jwk.kid&&p.scope?.includes("people"));return new n({me:i,lead:c,version:t,principals:r,grants:s,domains:a})}get(i){return this.#e.get(i)}get people(){return this.active.filter(i=>i.kind==="human"&&!J(i))}get teams(){return this.domains.filter(({domain:i,record:e,owners:t})=>e?.policy&&!i.endsWith("*")&&t.includes(this.me.operator))}agentsOf(i){return this.#i.get(i)??[]}grantsOf(i){return this.#t.get(i)??[]}manages(i){return this.lead&&i.active&&i.kind!=="operator"&&i.operator===this.me.operator}leadsOf(i){return this.people.filter(e=>e.operator===i&&e.scopes?.includes("people"))}hasAuthority(i,e){let t=({pattern:s})=>s===e?1/0:s.length,r=this.grantsOf(i).filter(s=>_(s.pattern,e));return Number(r.toSorted((s,a)=>t(a)-t(s))[0]?.authority)>0}candidates({members:i,holders:e},t){if(!e)return Object.keys(i??{}).sort();let r=s=>t.includes(s.operator)&&this.hasAuthority(s.id,e);return this.active.filter(r).map(s=>s.id)}seats(i,e){let t=new Set;return k(i).map(r=>{let s=this.candidates(r,e).filter(a=>!t.has(a));for(let a of s)t.add(a);return s})}};var qt=n=>`#/people/${encodeURIComponent(n)}`;function B(n,i){let e=n.get(i)?.name;return e&&e!==i?`${K(e)} (${i})`:i}var x=(n,i)=>o`<a href=${qt(i)}>${f(B(n,i))}</a>`,j=n=>o`<a href=${Ie(n)}>${f(n)}</a>`,Fe=(n,i="and")=>n.map((e,t)=>o`${t===0?"":t===n.length-1?` ${i} `:", "}${e}`),bt=8;function P(n,i,e="and"){let t=i.length>bt?i.slice(0,bt-2):i,r=t===i?[]:[C(i.length-t.length,"other")];return Fe([...t.map(s=>x(n,s)),...r],e)}function Ct(n,{need:i,holders:e},t){let r=P(n,t);return e?o`${i} of those who may approve in <code>${f(e)}</code>
      (now ${t.length>0?r:"nobody"})`:i===t.length?r:o`${i} of ${r}`}function kt(n,i,e){let t=n.seats(i,e),r=k(i).map((a,c)=>Ct(n,a,t[c]??[])),s=(i.operators??0)>1?`, from ${i.operators} different operators`:"";return o`${r.map((a,c)=>o`${c>0?", and also ":""}${a}`)}${s}`}function $e(n,i,e){if(!i)return o`There is no rule: the grants that ${P(n,e)} gave decide.`;let t=kt(n,i,e);if(i.owner==="only")return o`Only the agent's owner approves, who must be ${t}.`;let r=i.owner==="never"?" The agent's owner does not count, nor do their other agents.":"";return o`A request needs the approval of ${t}.${r}`}function be(n,i){let e=Object.keys(i.emergency??{});return[i.passkey&&"Every yes needs a passkey.",i.reason&&"Every yes needs a reason.",i.veto?"One rejection ends a request.":"A rejection ends a request only if too few are left to approve it.",i.standing?"Approvers may allow similar calls for a while.":"There are no standing approvals.",e.length>0&&o`In an emergency, ${P(n,e,"or")} may allow a call alone.`].filter(Boolean)}function ee(n,{record:i,owners:e}){let t=O(i,e.length),r=t.owners===e.length?o`the ${e.length>1?"operators":"operator"} ${P(n,e)}`:o`${t.owners} of the operators ${P(n,e)}`,s=t.rule&&kt(n,t.rule,e);return o`A change needs the agreement of
    ${s}${t.rule?.passkey?", each with a passkey":""}${s&&t.owners>0?", and of ":""}${t.owners>0?r:d}.`}function Ee(n,i){let[{rule:e},t]=[i,i.owners??[]],r=[$e(n,e,t),...e?be(n,e):[],ee(n,{record:i,owners:t})];return o`<h3>Afterwards</h3><ul class="sentences">${r.map(s=>o`<li>${s}</li>`)}</ul>`}function wt(n){return n==="*"?"in every domain":o`in <code>${f(n.replace(/\.\*$/,""))}</code>${n.endsWith("*")?" and below":""}`}function Ne({pattern:n,authority:i}){let e=Number(i);return e===0?o`May ask, but not approve, ${wt(n)}`:o`May approve ${wt(n)}${e<1?`, with authority ${i}`:""}`}var Be=n=>y("neutral",`${n} need state-machine version 4`,o`An operator switches to it with <code>deliberd upgrade 4</code>.`);function ce(n,i){if(n.version<4)return Be("Changes to people in the console");let e=n.leadsOf(i).map(c=>c.id),{id:t,operator:r}=n.me,s=`deliberd console --person ${t} --scope people --as ${i}`,a=o`It can also let this browser do so, with a link from <code>${s}</code>.`;return o`<p class="muted">
    ${e.length>0?o`To invite, change or remove somebody, ask ${P(n,e,"or")}.`:d}
    The operator ${f(i)} manages people on the command line. ${i===r?a:d}
  </p>`}var H=(n,i)=>(n.get(i)??"").trim();function pe(n,i,e){let t=e?1:0;return T("registry.grant",{principal:n,pattern:i,authority:t,trust:t})}function Kt(n,i,{domain:e,record:t,owners:r}){let s=t?.rule,a=k(s)[n.seats(s,r).findIndex(u=>u.includes(i))],c={only:"their own agents' requests",never:"other people's requests","":"requests"}[s?.owner??""],p=a&&a.need>1?`, as one of ${a.need} approvers`:"",h=n.seats(O(t,r.length).rule,r).flat().includes(i),l=j(e);return[a&&o`Approves ${c} under ${l}${p}${s?.passkey?", with a passkey":""}`,Object.hasOwn(s?.emergency??{},i)&&o`May allow a call alone under ${l}, in an emergency`,h&&o`Has a say in changes of ${l}`].filter(Boolean)}var de=class extends M{async add(i){await pe(this.principal.id,H(i,"pattern"),H(i,"may")==="approve"),this.querySelector("form")?.reset(),this.dispatchEvent(new CustomEvent("changed"))}async takeBack({principal:i,pattern:e}){await T("registry.ungrant",{principal:i,pattern:e}),this.dispatchEvent(new CustomEvent("changed"))}row(i){let e=o`<button class="small" aria-label="Take back: ${K(i.pattern)}" ?disabled=${this.busy}
      @click=${()=>this.run(()=>this.takeBack(i))}>Take back</button>`;return o`<li><div>${Ne(i)}</div>${this.directory.manages(this.principal)?e:d}</li>`}form(){let i=this.directory.domains.flatMap(({domain:e,record:t})=>[e,...k(t?.rule).flatMap(r=>r.holders??[])]);return o`<form class="inline-form" @submit=${this.submits(e=>this.add(e))}>
        <label>Let them
          <select name="may">
            <option value="approve">approve</option>
            <option value="ask" ?selected=${this.principal.kind==="agent"}>only ask</option>
          </select>
        </label>
        <label>In the domain
          <input name="pattern" list="known-domains" required maxlength="128" autocomplete="off" spellcheck="false" />
        </label>
        <datalist id="known-domains">${[...new Set(i)].map(e=>o`<option value=${e}></option>`)}</datalist>
        <button ?disabled=${this.busy}>Grant</button>
      </form>
      <p class="muted"><code>team.*</code> covers <code>team</code> and all below it. The most specific grant applies.</p>`}render(){let{directory:i,principal:e}=this,t=i.domains.flatMap(s=>Kt(i,e.id,s)),r=i.grantsOf(e.id);return $("What they may approve",o`
      ${t.length>0?o`<ul class="sentences">${t.map(s=>o`<li>${s}.</li>`)}</ul>`:d}
      <h3>Grants</h3>
      ${r.length>0?o`<ul class="roster" aria-label="Grants">${r.map(s=>this.row(s))}</ul>`:o`<p class="muted">None.</p>`}
      ${this.failure()}${i.manages(e)?this.form():d}`)}};m([g({attribute:!1})],de.prototype,"directory",2),m([g({attribute:!1})],de.prototype,"principal",2),de=m([w("dd-grants")],de);var te=class extends G{constructor(){super(...arguments);this.label="";this.value="";this.copied=""}select(){this.querySelector("textarea")?.select()}async copy(){this.select(),this.copied=await navigator.clipboard.writeText(this.value).then(()=>this.value,()=>"")}render(){return o`<label>${this.label}
        <textarea class="mono" readonly rows="4" .value=${this.value} @focus=${this.select}></textarea>
      </label>
      <div class="actions">
        <button class="primary" aria-live="polite" @click=${this.copy}>
          ${this.copied===this.value?"Copied":"Copy"}
        </button>
      </div>`}};m([g()],te.prototype,"label",2),m([g()],te.prototype,"value",2),m([v()],te.prototype,"copied",2),te=m([w("dd-copy")],te);async function qe(n,i){let{path:e}=await ut(n,i);return await it()+e}var Ce=(n,i)=>o`
  <dd-copy label="Sign-in link for ${n}" .value=${i}></dd-copy>
  <p class="muted">
    It works once, for 15 minutes${Le()?.expires?" or until your sign-in ends":""}.
    Until then, anyone who has it can act as ${f(n)}.
    Unless it is for yourself, its browser gets a new origin, which no rule pins yet.
  </p>`;var le=class extends M{constructor(){super(...arguments);this.query=new URLSearchParams;this.directory=new S(this,()=>A.fetch());this.registered=""}get person(){return this.query.get("person")??""}get domain(){return this.person&&(/^tools\.[\w.-]+$/.exec(this.query.get("domains")??"")?.[0]??"")}async add({me:e},t){let[r,s]=[H(t,"id"),H(t,"pattern")];this.registered!==r&&await T("registry.register",{id:r,kind:"human"}),this.registered=r,s&&await pe(r,s,!0),this.link={id:r,url:await qe(e,r)}}newPerson(e){return o`<form class="stack" @submit=${this.submits(t=>this.add(e,t))}>
      <label>Id of a new person
        <input name="id" value=${this.person} required maxlength="128" autocomplete="off" spellcheck="false" />
      </label>
      <label>Domains in which they approve
        <input name="pattern" value=${this.domain} maxlength="128" placeholder="tools.*"
          autocomplete="off" spellcheck="false" />
      </label>
      <div class="actions"><button class="primary" ?disabled=${this.busy}>Add a person</button></div>
    </form>`}knownPerson(e,{id:t}){let{domain:r}=this,s=e.grantsOf(t),a=r&&!s.some(h=>_(h.pattern,r)),c=async()=>{await pe(t,r,!0),this.directory.reload()},p=s.length>0?s.map(h=>o`<div>${Ne(h)}.</div>`):"They have no grants.";return o`${y(a?"warn":"accent",o`${x(e,t)} is registered`,p)}
      ${a?o`<div class="actions">
        <button ?disabled=${this.busy} @click=${()=>this.run(c)}>Let ${f(t)} approve alone in ${r}</button>
      </div>`:d}`}view(e){if(!e.lead){let r=this.person?"On a local node, open the link in the browser that signed in first.":void 0;return[y("warn","This browser cannot add people",r),ce(e,e.me.operator)]}if(this.link)return $("Send this link",Ce(this.link.id,this.link.url));let t=e.people.find(r=>r.id===this.person&&e.manages(r));return $("The person",[t?this.knownPerson(e,t):this.newPerson(e),this.failure()])}render(){let e=this.person?"Continue only if you have asked for this yourself. A person can approve calls.":"Somebody who approves in a browser, and runs no agent.";return o`${R("Add an approver",e)}${this.directory.render(t=>this.view(t))}`}};m([g({attribute:!1})],le.prototype,"query",2),m([v()],le.prototype,"link",2),le=m([w("dd-approver")],le);var Gt=7*864e5,Ke=n=>n.normalize("NFKD").replace(/\p{M}/gu,"").toLowerCase().match(/[a-z0-9._@]+/g)?.join("-").slice(0,100)??"",we=n=>!!n.jwk||!!n.key_counts?.device;function He(n,i){for(let e=1;;e++){let t=e===1?`${i}-laptop`:`${i}-laptop-${e}`,r=n.get(t);if(!r||r.active&&r.owner===i&&!we(r))return t}}function Dt(n,i){let e=n.get(i);if(!e||e.kind==="human"&&n.manages(e))return e;let t=e.kind==="human"?`a person of ${e.operator}`:`an ${e.kind}`,r=e.active?`${i} is the id of ${t}`:`${i} has been removed, and ids are never freed`;throw new Pe("already_exists",r,"choose another id")}async function _t(n,i,{person:e,name:t,laptop:r}){let s=[{id:e,kind:"human",name:t&&t!==e?t:void 0},{id:r,kind:"agent",owner:e}];for(let a of s)n.get(a.id)||await T("registry.register",a),n.grantsOf(a.id).some(p=>_(p.pattern,i.claim))||await pe(a.id,i.claim,a.kind==="human")}async function Wt(n,i){let e=(await F(i)).filter(({role:t,recovery:r,kid:s,origin:a,issuer:c})=>t==="invitation"&&!r&&(a===s||c===n.jwk.kid));for(let{kid:t}of e)await T("registry.revoke",{id:i,kid:t,reason:"replaced by a new invitation"})}async function xt(n,i,e=[]){let{token:t,body:r}=await ht(n,i,e),{result:s}=await T("registry.invite",{...r,life_ms:Gt});return{token:t,key:s}}async function Pt(n,i,e){let{me:t}=n;await _t(n,i,e);for(let u of[e.laptop,e.person])await Wt(t,u);let r=await xt(t,e.laptop),s=e.browser&&await xt(t,e.person,e.browser),[a="",...c]=await rt(),p=a.replace(/^http:\/\/127\.0\.0\.1\b/,"http://localhost"),h=[p!==a&&await mt()?p:a,...c],l={cluster:t.cluster,nodes:h,policy:i.domain,agent:r.token,person:s?.token};return{text:`ddj1.${st(nt(JSON.stringify(l)))}`,address:h[0]??"",expires:r.key.expires_ms}}var Ft={"claude-code":"Claude Code",codex:"Codex",gemini:"Gemini CLI"},Lt=n=>n.target.value.trim(),N=class extends M{constructor(){super(...arguments);this.name="";this.chosenId="";this.codingAgent="claude-code";this.begun="";this.leads=new S(this,async()=>{let e=this.known?.id;return{id:e,people:!!e&&(await F(e)).some(t=>t.scope?.includes("people"))}})}firstUpdated(){this.querySelector(".card-body :is(input, button)")?.focus()}get known(){return this.person??this.namesake}get personId(){return this.person?.id??(this.chosenId||Ke(this.name))}async submit(e,t){let[r,s]=[await A.fetch(),this.personId],a=Dt(r,s);if(a&&!this.person&&![this.begun,this.namesake?.id].includes(s)){this.namesake=a,this.leads.reload();return}this.begun=s;let p=!a||!we(a)||e.has("browser")?e.has("lead")?["people"]:[]:void 0,h={person:s,name:this.name,laptop:He(r,s),browser:p};this.made={...h,...await Pt(r,t,h)}}nameFields(){let e=t=>r=>[this[t],this.namesake]=[Lt(r),void 0];return o`<div class="inline-form">
      <label>Name <input required maxlength="128" autocomplete="off" @input=${e("name")} /></label>
      <label>Id
        <input maxlength="100" pattern="[\\w.:@\\/\\-]+" title="Letters from a to z, digits, and . _ : @ / -"
          ?required=${!Ke(this.name)} placeholder=${Ke(this.name)} autocomplete="off" spellcheck="false"
          @input=${e("chosenId")} />
      </label>
    </div>`}existing(e){let t=we(e),r=o`${x(this.directory,e.id)} is already here${t?"":", and has not signed in"}`;return o`${this.person?d:y("warn",r,"If you mean somebody else, give another id. Whoever gets this invitation acts for that person.")}
      <p>The invitation adds the agent <code>${He(this.directory,e.id)}</code>,
        and replaces the unused ones.</p>
      ${t?o`<label class="choice">
          <input type="checkbox" name="browser" />Also sign in a browser there. Rules that pin this person will not accept it.
        </label>`:d}`}form(e){let{known:t}=this,r=t&&this.leads.value?.id===t.id?this.leads.value:void 0,s=this.submits(async h=>{let l=e.find(u=>u.domain===H(h,"team"))??e[0];l&&await this.submit(h,l)}),a=o`<label>Team
      <select name="team">${e.map(({domain:h})=>o`<option value=${h}>${K(h)}</option>`)}</select>
    </label>`,c=this.directory.me.expires?", until your sign-in ends":"",p=o`<label class="choice">
      <input type="checkbox" name="lead" .checked=${r?.people??!1} />
      ${t&&we(t)?"That browser":"They"} may also manage people${c}
    </label>`;return o`<form class="stack" @submit=${s}>
      ${this.person?d:this.nameFields()}${e.length>1?a:d}
      ${t?this.existing(t):d}${t?this.leads.render(()=>p):p}${this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${this.busy||t&&!r}>
          ${this.namesake?"Invite the same person":"Make the invitation"}
        </button>
      </div>
    </form>`}command({text:e,address:t,expires:r,person:s,laptop:a,browser:c}){return o`<p>
        Send this to ${f(B(this.directory,s))}, over a private channel.
        It enrols the agent <code>${a}</code>,
        installs the team's policy${c?", and signs their browser in":""}.
      </p>
      <label>Their coding agent
        <select @change=${h=>this.codingAgent=Lt(h)}>
          ${Object.entries(Ft).map(([h,l])=>o`<option value=${h}>${l}</option>`)}
        </select>
      </label>
      <dd-copy label="Command to send" .value=${`deliberd hook install ${this.codingAgent} --join ${e}`}></dd-copy>
      <p class="muted">
        It works once, for whoever has it${r?o`, until ${U(r)} (${ae(r)})`:d}.
        ${this.directory.me.expires?"It cannot outlast your present sign-in, even if you renew that.":d}
        It is not shown again.
      </p>
      ${tt(t)?y("warn","This works only on this computer","The command names this page's address. For other machines, open the console at one that they can reach."):d}`}body(){let{teams:e,me:t}=this.directory;return this.made?this.command(this.made):e.length>0?this.form(e):y("neutral","There is no team yet",o`A team is a record that has a policy. The operator sets one up with
      <code>deliberd agent invite ${t.kind==="human"?t.id:"NAME"} --lead --as ${t.operator}</code>.`)}render(){let e=()=>this.dispatchEvent(new CustomEvent("closed"));return $(this.person?"Invite a laptop":"Invite a developer",this.body(),o`<button class="small quiet" @click=${e}>Close</button>`)}};m([g({attribute:!1})],N.prototype,"directory",2),m([g({attribute:!1})],N.prototype,"person",2),m([v()],N.prototype,"name",2),m([v()],N.prototype,"chosenId",2),m([v()],N.prototype,"namesake",2),m([v()],N.prototype,"made",2),m([v()],N.prototype,"codingAgent",2),N=m([w("dd-invite")],N);async function me(n){let i=await je(E("gate.agents",{owner:n}));return new Map(i?.agents?.map(e=>[e.id,e]))}function Bt(n,{policy:{domain:i,version:e}}){if(!i)return D("Its own policy file",n.teams.length>0?"warn":"neutral");let t=n.domains.find(s=>s.domain===i)?.version?.version,r=t===e?D("Current","good"):D(t?`Version ${t} is current`:"No such record now","warn");return o`<span>${j(i)}, version ${e}</span> ${r}`}function he(n,i,e){return i?o`${Bt(n,i)} <span class="muted">reported ${ye(i.last_ms)}</span>`:e?o`<span class="muted">Has not reported yet</span>`:void 0}function ke({me:n,lead:i},e){return[e.id,e.owner,e.operator].includes(n.id)||i&&e.operator===n.operator}var Tt=50;function xe(n,i){if(!i.active)return D("Removed","bad");let{device:e=0,invitation:t=0,passkey:r=0}=i.key_counts??{},s=n.version>=4&&!i.jwk&&e===0;return[i.id===n.me.id?D("You","accent"):d,i.scopes?.includes("people")?D("Manages people","accent"):d,r>0?D("Passkey","good"):d,s?D(t>0?"Invited":"No key","warn"):d]}function Ht(n){let i=n.domains.flatMap(({domain:e,record:t,owners:r})=>n.seats(t?.rule,r).flat().map(s=>({id:s,domain:e})));return Map.groupBy(i,e=>e.id)}var ie=class extends G{constructor(){super(...arguments);this.search="";this.limit=Tt;this.inviting=!1;this.page=new S(this,async()=>{let[e,t]=await Promise.all([A.fetch(),me()]);return{directory:e,reports:t,seats:Ht(e)}});this.live=new V(this,this.page.reload,Y,6e4)}isFound(e,t){return[t,...e.agentsOf(t.id)].flatMap(({id:s,name:a})=>[s,a??""]).some(s=>s.toLowerCase().includes(this.search.trim().toLowerCase()))}agent(e,t,r){return o`<div class="row tight">
      ${x(e,t.id)}${xe(e,t)}
      ${he(e,r,ke(e,t)&&e.version>=4)}
    </div>`}person({directory:e,reports:t,seats:r},s){let a=r.get(s.id)?.map(l=>l.domain)??[],c=e.grantsOf(s.id).filter(({pattern:l,authority:u})=>Number(u)>0&&!a.some(L=>_(l,L))),p=[...a.map(j),...c.map(l=>f(l.pattern))],h=s.operator===e.me.operator?d:o` · of ${f(s.operator)}`;return o`<li>
      <div>
        <div class="row tight"><strong>${x(e,s.id)}</strong>${xe(e,s)}</div>
        <div class="muted">${p.length>0?o`Approves in ${Fe(p)}`:"Approves nothing"}${h}</div>
      </div>
      <div>${e.agentsOf(s.id).map(l=>this.agent(e,l,t.get(l.id)))}</div>
    </li>`}list(e,t,r){let s=o`<div class="actions">
      <button @click=${()=>this.limit+=Tt}>Show more</button>
      <span class="muted">${C(t.length-this.limit,"other")} not shown</span>
    </div>`,a=o`<ul class="roster" aria-label=${e}>${z(t.slice(0,this.limit),p=>p.id,r)}</ul>`,c=o`<p class="muted">${this.search?"Nobody matches.":"Nobody yet."}</p>`;return $(e,[t.length>0?a:c,t.length>this.limit?s:d],D(t.length))}lists(e){let{directory:t,reports:r}=e,s=u=>u.filter(L=>this.isFound(t,L)),a=s(t.agentsOf("")),c=s(t.active.filter(J)),p=u=>o`<li><div class="row tight">${x(t,u.id)}${xe(t,u)}</div></li>`,h=u=>o`<li>${this.agent(t,u,r.get(u.id))}</li>`,l=o`<dd-invite .directory=${t} @closed=${()=>this.inviting=!1}></dd-invite>`;return o`${t.lead?d:ce(t,t.me.operator)}
      ${this.inviting?l:d}
      <input type="search" aria-label="Search people and agents" placeholder="Search people and agents"
        @input=${u=>this.search=u.target.value} />
      ${this.list("People",s(t.people),u=>this.person(e,u))}
      ${a.length>0?this.list("Agents without an owner",a,h):d}
      ${c.length>0?this.list("Services",c,p):d}`}render(){let e=o`<a class="button" href="#/approver">Add an approver</a>
      <button class="primary" ?disabled=${this.inviting} @click=${()=>this.inviting=!0}>
        ${Te("plus")}Invite a developer
      </button>`;return o`${R("People","Who approves what, and which policy their agents use.",this.page.value?.directory.lead?e:void 0)}
      ${this.page.render(r=>this.lists(r))}`}};m([v()],ie.prototype,"search",2),m([v()],ie.prototype,"limit",2),m([v()],ie.prototype,"inviting",2),ie=m([w("dd-people")],ie);var Ve=n=>o`<code class="nowrap" title=${n}>${n.slice(0,8)}</code>`,Ue=({name:n="",kid:i})=>o`“${f(n)}” ${Ve(i)}`;function ze(n,i){let e=i.find(t=>t.kid===n.issuer);return n.recovered?o` with a recovery code${e?o` from ${Ue(e)}`:d}`:e?o` from ${Ue(e)}`:d}var Ye=(n,i)=>o`${Ue(n)}, added on ${U(n.since_ms)}${ze(n,i)}`;function St(n,i,e){if(i.length===0)return d;let t=o`This also signs ${f(n)} out of ${C(i.length,"other device")}`;return y("bad",t,o`
    <ul aria-label="Other devices that end">${i.map(r=>o`<li>${Ye(r,e)}</li>`)}</ul>
    Whatever came from a device ends with it, because a thief could have added it. If ${f(n)} still uses one of
    these, cancel, and have them revoke the lost device from there, under Devices. That keeps the one they use.`)}var Ot=n=>y("warn",o`${f(n)} would have no device left`,o`They could approve nothing until they sign in again. Afterwards, send them a link from “New sign-in link”.`);async function Ut(n){let[{origins:i=[]},e=[]]=await Promise.all([E("registry.get",{id:n}),Oe(n)]);return[...i.map(({origin:t,keys:r,installed_by:s})=>({pin:t,passkey:!1,kids:r??[],description:`installed by ${s}`})),...e.map(({kid:t,name:r="passkey"})=>({pin:t,passkey:!0,kids:[t],description:r}))]}async function X(n){return new Map(await Promise.all([...new Set(n)].map(async i=>[i,await Ut(i)])))}var Q=class n{constructor(i,e,t=new Set){this.directory=i;this.pinnables=e;this.ended=t}after(i){return new n(this.directory,this.pinnables,new Set(i))}isActive(i){return!!this.directory.get(i)?.active&&!this.ended.has(i)}isLive({id:i,pin:e,passkey:t}){let r=this.pinnables.get(i)?.find(s=>s.pin===e&&s.passkey===t);return this.isActive(i)&&!!r?.kids.some(s=>!this.ended.has(s))}holds(i,e){let t=this.pinnables.get(i)?.filter(r=>r.passkey&&this.ended.has(r.pin)).length??0;return this.isActive(i)&&(!e||(this.directory.get(i)?.key_counts?.passkey??0)>t)}able(i,e){let[t,r]=[this.directory.seats(i,e),i?.passkey??!1];return k(i).map(({members:s},a)=>(t[a]??[]).filter(c=>s?this.isLive({id:c,pin:s[c]??"",passkey:r}):this.holds(c,r)))}canMeet(i,e){let t=this.able(i,e),r=new Set(t.flat().map(a=>this.directory.get(a)?.operator));return k(i).every((a,c)=>(t[c]?.length??0)>=a.need)&&r.size>=(i?.operators??0)}};function Vt({domain:n,record:i,owners:e},t,r){let{rule:s}=O(i,e.length),a=I(i).filter(c=>t.isLive(c)&&!r.isLive(c));return{domain:n,dead:[...new Set(a.map(c=>c.id))],unmet:t.canMeet(i?.rule,e)&&!r.canMeet(i?.rule,e),frozen:t.canMeet(s,e)&&!r.canMeet(s,e)}}async function zt(n,{id:i},e){let t=n.domains.flatMap(a=>I(a.record)).map(a=>a.id),r=new Q(n,await X([i,...t]));return n.domains.map(a=>Vt(a,r,r.after(e))).filter(a=>a.dead.length>0||a.unmet||a.frozen)}async function Yt(n,{id:i,kid:e},t){let r=e?await F(i):[],s=r.filter(c=>c.role==="device"),a=s.filter(c=>t.includes(c.kid));return{all:r,chosen:a.find(c=>c.kid===e),further:a.filter(c=>c.kid!==e),noneLeft:a.length>0&&a.length===s.length&&!n.get(i)?.jwk}}async function Jt(n,i,e){let{id:t,kid:r}=i,s={id:t,kid:r,invited:e,signer:n.me.jwk.kid},a=await E("registry.dependents",s),c=a.dependents.filter(b=>b.kind==="agent").map(b=>b.id),p=({kind:b,principal:ge})=>(b==="device"||b==="key")&&![t,...c].includes(ge),h=a.dependents.filter(b=>b.effect!=="kept"&&b.id!==r),l=[r??t,...h.map(b=>b.id)],[u,L]=await Promise.all([Yt(n,i,l),zt(n,i,l)]);return{invited:e,devices:u,dependents:h.filter(b=>!p(b)&&!u.further.some(ge=>ge.kid===b.id)),guests:[...new Set(a.dependents.filter(p).map(b=>b.principal))],losses:L}}var Qt={delegation:"MCP client",invitation:"unused link",spare:"spare key"},re=class extends M{constructor(){super(...arguments);this.consequences=new S(this,()=>Jt(this.directory,this.target,this.invited));this.settle=new Re(this)}willUpdate(){this.consequences.value&&this.settle.watch(this.consequences.value.invited??"default")}firstUpdated(){this.querySelector("section")?.focus()}close(){this.dispatchEvent(new CustomEvent("closed"))}async confirm(){let{id:e,kid:t}=this.target;await T("registry.revoke",{id:e,kid:t,reason:"revoked in the console",invited:this.invited}),this.close()}dependent({kind:e,id:t,name:r,principal:s,effect:a}){if(e==="agent")return o`<li>The agent ${x(this.directory,t)} is revoked.</li>`;if(e==="request")return o`<li>The waiting request “${f(r??"")}” of ${x(this.directory,s)} is withdrawn.</li>`;if(e==="standing")return o`<li>The standing approval of ${x(this.directory,s)} for ${f(r??"")} ends.</li>`;let c=s===this.target.id?d:o` of ${x(this.directory,s)}`,p=a==="paused"?"is paused":"stops working";return o`<li>The ${Qt[e]??e} ${r?o`“${f(r)}”`:d}${c} ${p}.</li>`}loss({domain:e,dead:t,unmet:r,frozen:s}){let c=[t.length>0?o`It pins ${P(this.directory,t)}, who could no longer sign there. `:d,t.length>0&&this.target.kid?"A new sign-in link or passkey does not bring a pin back: pin the new one under Rules. ":d,r?"Too few would be left to approve a request. ":"Its rule could be met as before. ",s?"Too few would be left to change it. Change it first: afterwards that can take a reset, and 7 days.":"It could be changed as before."];return y(r||s?"bad":"warn",o`The record ${j(e)}`,c)}guests(e){let t=(this.invited??(this.target.kid?"revoke":"keep"))==="revoke",r=()=>{this.invited=t?"keep":"revoke",this.consequences.reload()},s=P(this.directory,e),a=t?o`Devices of ${s} stop working too`:o`Devices of ${s} keep working`;return y(t?"warn":"neutral",a,o`They were invited or registered by ${f(this.target.name)}.
      <label class="choice">
        <input type="checkbox" .checked=${t} @change=${r} />Somebody may have misused it: end those devices too
      </label>`)}itself({chosen:e,all:t}){let{id:r,kid:s}=this.target;return e?o`The device ${Ye(e,t)}, stops working.`:s?"This key stops working.":o`${f(r)} can sign nothing more, and the id is never free again.`}render(){let{id:e,kid:t,name:r}=this.target,s=this.consequences.value?.devices.further.length??0,a=!t&&this.directory.get(e)?.kind==="human"?"Remove":"Revoke",c=this.consequences.render(({dependents:h,devices:l,guests:u,losses:L})=>o`
      <ul aria-label="What ends">
        <li>${this.itself(l)}</li>
        ${h.map(b=>this.dependent(b))}
      </ul>
      ${St(e,l.further,l.all)}${l.noneLeft?Ot(e):d}
      ${u.length>0?this.guests(u):d}${L.map(b=>this.loss(b))}`),p=!this.busy&&this.settle.armed&&this.consequences.value?.invited===this.invited;return o`<section class="card removal" tabindex="-1" aria-label="${a} ${r}">
      <header><h2>${a} ${f(r)}?</h2><span class="muted">This cannot be undone.</span></header>
      <div class="card-body">${c}${this.failure()}
        <div class="actions">
          <button class="danger" ?disabled=${!p} @click=${()=>this.run(()=>this.confirm())}>
            Yes, ${a.toLowerCase()}${s>0?` ${s+1} devices`:d}
          </button>
          <button class="quiet" @click=${this.close}>Cancel</button>
        </div>
      </div>
    </section>`}};m([g({attribute:!1})],re.prototype,"directory",2),m([g({attribute:!1})],re.prototype,"target",2),m([v()],re.prototype,"invited",2),re=m([w("dd-removal")],re);async function Xt(n){let[i,e]=await Promise.all([A.fetch(),me()]),t=i.get(n);if(!t?.active)return{directory:i,reports:e,one:t,keys:[],passkeys:[]};let r=[n,...i.agentsOf(n).map(c=>c.id)],[s,a=[]]=await Promise.all([Promise.all(r.map(F)),Oe(n)]);return{directory:i,reports:e,one:t,keys:s.flat(),passkeys:a}}var Mt=(n,i,e)=>o`<a class="button ${e}" href="#/activity?${new URLSearchParams({[n]:i}).toString()}"
    aria-label="Activity of ${i}">Activity</a>`,De=(n,i,e)=>i.length>0?$(n,o`<ul class="roster" aria-label=${n}>${i}</ul>`):e?$(n,o`<p class="muted">${e}</p>`):d,Z=class extends M{constructor(){super(...arguments);this.principal="";this.link="";this.inviting=!1;this.page=new S(this,()=>Xt(this.principal));this.live=new V(this,this.page.reload,Y,6e4)}revokeButton(e,t){return e?o`<button class="small" aria-label="Revoke: ${K(t.name)}" @click=${()=>this.doomed=t}>
      Revoke
    </button>`:d}agent(e,t,r){let s=ke(e,t)&&e.version>=4,a=r?.missing?D(`${C(r.missing,"call")} missing`,"warn"):d;return o`<li>
      <div>
        <div class="row tight"><strong>${x(e,t.id)}</strong>${xe(e,t)}</div>
        <div class="row tight">${he(e,r,s)}${a}</div>
      </div>
      <div class="actions">
        ${s?Mt("actor",t.id,"small"):d}
        ${this.revokeButton(e.manages(t),{id:t.id,name:t.id})}
      </div>
    </li>`}key(e,t,r){let{id:s,kid:a,scope:c=[]}=t,p=t.name??(t.recovery?"Recovery code":`Link for ${s}`),h=a===this.page.value?.directory.me.jwk.kid;return o`<li>
      <div>
        <div class="row tight">
          <strong>${f(p)}</strong>${Ve(a)}${h?D("This device","accent"):d}
          ${t.recovered?D("Recovered","accent"):d}
          ${c.includes("people")?D("Manages people","accent"):d}
        </div>
        <div class="muted">
          Added ${ye(t.since_ms)}${ze(t,r)}
          ${t.expires_ms?o` · ${ae(t.expires_ms)}`:d}
          ${t.role==="device"&&t.origin?o`<br />Origin <code>${t.origin}</code>`:d}
        </div>
      </div>
      ${this.revokeButton(e&&!h,{id:s,kid:a,name:p})}
    </li>`}passkey(e,{kid:t,name:r="Passkey",since_ms:s}){return o`<li>
      <div><strong>${f(r)}</strong><div class="muted">Added ${ye(s)}<br /><code>${t}</code></div></div>
      ${this.revokeButton(e,{id:this.principal,kid:t,name:r})}
    </li>`}keys({directory:e,keys:t,passkeys:r},s){let a=e.manages(s),c=l=>t.filter(u=>(u.recovery?"device":u.role)===l&&(u.id===s.id||l==="invitation")).map(u=>this.key(a,u,t)),p=o`<li><div>
      <strong>Key file</strong>
      <div class="muted">${s.origin?o`Origin <code>${s.origin}</code>`:"The primary key"}</div>
    </div></li>`,h=r.map(l=>this.passkey(a&&s.id!==e.me.id,l));return o`<div class="stack">
      ${De("Devices",[...s.jwk?[p]:[],...c("device")],"None yet.")}
      ${De("Passkeys",h,s.kind==="human"?"None yet.":void 0)}
      ${De("Open invitations",c("invitation"))}${De("MCP clients",c("delegation"))}
    </div>`}actions(e,t){if(t.kind!=="human")return;let r=ke(e,t)&&e.version>=4?Mt("owner",t.id,""):d;if(!e.manages(t)||J(t))return r;let s=async()=>{this.link=await qe(e.me,t.id)},a=()=>this.doomed={id:t.id,name:B(e,t.id)};return o`${r}
      <button @click=${()=>this.inviting=!0}>Invite a laptop</button>
      <button ?disabled=${this.busy} @click=${()=>this.run(s)}>New sign-in link</button>
      ${t.id===e.me.id?d:o`<button class="danger" @click=${a}>Remove…</button>`}`}removal(e,t){return et(t,o`<dd-removal .directory=${e} .target=${t} @closed=${()=>{this.doomed=void 0,this.page.reload()}}></dd-removal>`)}details(e,t){let{directory:r,reports:s}=e,c=(t.kind==="agent"?[t]:r.agentsOf(t.id)).map(h=>this.agent(r,h,s.get(h.id))),p=o`<dd-invite .directory=${r} .person=${t}
      @closed=${()=>this.inviting=!1}></dd-invite>`;return o`${this.failure()}${this.doomed?this.removal(r,this.doomed):d}
      ${this.link?$("Send this link",Ce(t.id,this.link)):d}
      ${this.inviting?p:d}
      <div class="columns">
        <div class="stack">
          ${De(t.kind==="agent"?"Policy":"Agents",c,"None yet.")}
          <dd-grants .directory=${r} .principal=${t} @changed=${this.page.reload}></dd-grants>
        </div>
        ${this.keys(e,t)}
      </div>
      ${r.manages(t)||t.kind==="operator"?d:ce(r,t.operator)}`}view(e){let{directory:t,one:r}=e;if(!r)return[R("Not found"),Se("people","Nobody has this id",f(this.principal))];let s=r.owner?o`, owned by ${x(t,r.owner)}`:d,a=r.kind==="operator"?"An operator":o`${r.kind==="agent"?"An agent":"A person"} of ${f(r.operator)}${s}`,c=f(B(t,r.id));if(r.active&&J(r)){let l=y("neutral","This is the single sign-on service, and no person",o`Revoking its key signs everybody out who uses it, until the operator runs <code>deliberd sso setup</code> again.`);return[R(c,o`A service of ${f(r.operator)}`,this.actions(t,r)),l,this.doomed?this.removal(t,this.doomed):d,this.keys(e,r)]}if(r.active)return[R(c,a,this.actions(t,r)),this.details(e,r)];let{at_ms:p=0,by:h=""}=r.revoked??{};return[R(c,a,this.actions(t,r)),y("neutral",o`Removed by ${x(t,h)} on ${U(p)}`,"What they signed before stays valid.")]}render(){return this.page.render(e=>this.view(e))}};m([g()],Z.prototype,"principal",2),m([v()],Z.prototype,"doomed",2),m([v()],Z.prototype,"link",2),m([v()],Z.prototype,"inviting",2),Z=m([w("dd-person")],Z);function Zt(n,i){let e=(t,r)=>k(t).reduce((s,a)=>s+(r&&a.holders?0:a.need),0);return[!0,!1].some(t=>e(n,t)<e(i,t))||(n.operators??1)<(i.operators??1)||!!i.passkey&&!n.passkey}function ei(n,{record:i,owners:e},t){let r=I(i).map(({id:c,pin:p})=>`${c} ${p}`),s=new Set(I(n).filter(({id:c,pin:p})=>!r.includes(`${c} ${p}`)).map(c=>c.id)),a=k(O(n,e.length).rule).some(({need:c,members:p})=>p&&c===Object.keys(p).length);return[s.size>0&&`The pins of ${at([...s])} are new. Ask each whether it is the key that they made.`,n.rule&&n.change&&Zt(n.change,n.rule)&&"A change asks for less than the rule does. Those who can change it could replace the rule, and approve alone.",a&&"A change needs every member of a group. If one of them leaves or loses their keys, only a reset helps.",!t.canMeet(n.rule,e)&&"Too few can sign today to meet this rule.",!t.canMeet(n.change,e)&&"Too few can sign today to agree to a later change.",i?.rule?.standing&&"A new version ends the standing approvals that were given under this one."].filter(c=>typeof c=="string")}function ti(n,i,e,t,r){let{id:s,kind:a}=n.me,c=k(e)[i.able(e,t).findIndex(p=>p.includes(s))];return a!=="operator"&&!!c&&(!c.members||!!e?.passkey||c.members[s]===r)}async function At(n,i,e){let{record:t,owners:r,version:s}=i,{me:a}=n,c={...structuredClone(e),owners:r},p=t?.domain===c.domain?s?.version:void 0,h=[...I(c),...I(t)].map(q=>q.id),[l,u]=await Promise.all([ft(c,t),X([a.id,...h])]),L=new Q(n,u),{rule:b}=O(t,r.length),ge=u.get(a.id)?.find(q=>q.kids.includes(a.jwk.kid))?.pin,Ze=ti(n,L,b,r,ge),jt=p&&!i.stale&&_e(c)===_e(t),Et=[c.rule,c.change].flatMap(k).some(({members:q})=>q&&Object.keys(q).length===0);return{comparison:{record:c,previous:p,current:t,owners:r},obstacles:[jt&&"Nothing has changed.",Et&&"A group has no members.",...l.obstacles].filter(q=>typeof q=="string"),warnings:[...l.warnings,...ei(c,i,L)],agrees:Ze,passkey:Ze&&!!b?.passkey,pin:k(b).flatMap(({members:q})=>q?.[a.id]??[])[0]}}async function Rt({comparison:n,passkey:i,pin:e}){let[t,r]=["registry.set_domain",await vt(n)];await(i?Me(t,r,e):T(t,r))}var ii=8,ne=n=>n.target.value;function ue(n,i,e){e?n[i]=e:delete n[i]}var Je=n=>({need:1,holders:n.replace(/\.\*$/,"")}),ri=()=>y("warn","This rule pins nobody's passkey","An operator, a lead's device or single sign-on can give holders passkeys of its own. Name members to pin theirs."),W=class extends G{constructor(){super(...arguments);this.guard=!1;this.pinnables=new Map}get memberLists(){return[...k(this.rule).map(e=>e.members),this.rule.emergency].filter(e=>!!e)}connectedCallback(){super.connectedCallback(),this.loadPins()}edit(e){return t=>{e(t),Object.keys(this.rule.emergency??{}).length===0&&delete this.rule.emergency,this.requestUpdate()}}choicesFor(e){return this.pinnables.get(e)?.filter(t=>t.passkey===!!this.rule.passkey)??[]}defaultPin(e){let t=I(this.domain.record).find(s=>s.id===e&&s.passkey===!!this.rule.passkey),r=this.choicesFor(e);return t?.pin??(r.length===1?r[0]?.pin:void 0)??""}async loadPins(){try{let e=await X(this.memberLists.flatMap(t=>Object.keys(t)));[this.pinnables,this.error]=[new Map([...this.pinnables,...e]),void 0]}catch(e){this.error=e}for(let e of this.memberLists)for(let t of Object.keys(e))this.pinnables.has(t)&&(e[t]||=this.defaultPin(t))}requirePasskey(e){ue(this.rule,"passkey",e),e&&delete this.rule.standing;for(let t of this.memberLists)for(let r of Object.keys(t))t[r]="";this.loadPins()}member(e,t){let[r,s,a]=[this.choicesFor(t),e[t],this.rule.passkey?"passkey":"key"],c=this.pinnables.has(t),p=c&&s&&!r.some(u=>u.pin===s),h=c?r.length>0?`Choose a ${a}`:`Has no ${a} yet`:"Loading\u2026",l=(u,L)=>o`<option value=${u} .selected=${Ae(u===s)}>${L}</option>`;return o`<li>
      <label>
        <span>Pinned ${a} of ${f(B(this.directory,t))}</span>
        <select class="mono" required @change=${this.edit(u=>e[t]=ne(u))}>
          ${s&&c?d:l(s??"",h)}${p?l(s,`${s} (cannot sign)`):d}
          ${r.map(u=>l(u.pin,`${u.pin} (${K(u.description)})`))}
        </select>
      </label>
      <button type="button" aria-label="Take out: ${t}" @click=${this.edit(()=>delete e[t])}>Take out</button>
    </li>`}members(e,t,r){let s=c=>{r({...t,[ne(c)]:""}),c.target.value="",this.loadPins()},a=this.directory.active.filter(c=>!Object.hasOwn(t,c.id)&&!c.owner&&!J(c)).toSorted((c,p)=>+(c.kind!=="human")-+(p.kind!=="human"));return o`<ul class="pins">${z(Object.keys(t),c=>c,c=>this.member(t,c))}</ul>
      <select aria-label=${e} @change=${this.edit(s)}>
        <option value="">${e}…</option>
        ${z(a,c=>c.id,({id:c})=>o`<option value=${c}>${B(this.directory,c)}</option>`)}
      </select>`}holders(e){let t=this.directory.candidates(e,this.domain.owners);return o`<label>Domain of the grant
        <input required maxlength="128" spellcheck="false" .value=${Ae(e.holders??"")}
          @input=${this.edit(r=>e.holders=ne(r).trim())} />
      </label>
      <p class="muted">Now: ${t.length>0?P(this.directory,t):"nobody"}.</p>`}switchKind(e,t){ue(e,"members",t==="members"?e.members??{}:void 0),ue(e,"holders",t==="members"?void 0:Je(this.domain.domain).holders)}group(e,t){let r=k(this.rule),s=o`<button type="button" @click=${this.edit(()=>r.splice(t,1))}>Remove the group</button>`;return o`<fieldset class="group stack tight">
      <legend>Group ${t+1}</legend>
      <div class="inline-form">
        <label class="narrow">Needed
          <input type="number" required min="1" max="64" .value=${String(e.need)}
            @input=${a=>e.need=Number(ne(a))} />
        </label>
        <label>Out of
          <select @change=${this.edit(a=>this.switchKind(e,ne(a)))}>
            <option value="members" .selected=${!!e.members}>named people</option>
            <option value="holders" .selected=${!e.members}>all who have a grant</option>
          </select>
        </label>
        ${r.length>1?s:d}
      </div>
      ${e.members?this.members("Add a member",e.members,a=>e.members=a):this.holders(e)}
    </fieldset>`}tick(e,t){let r=s=>{let{checked:a}=s.target;t==="passkey"?this.requirePasskey(a):ue(this.rule,t,a)};return o`<label class="choice">
      <input type="checkbox" .checked=${Ae(!!this.rule[t])} ?disabled=${t==="standing"&&!!this.rule.passkey}
        @change=${this.edit(r)} />${e}
    </label>`}decisionFields(){let{rule:e}=this,t={"":"counts like anybody else",never:"never counts",only:"alone counts"},r=s=>ue(e,"owner",ne(s));return o`${this.tick("Every yes needs a reason","reason")}
      ${this.tick("One rejection ends a request","veto")}
      ${this.tick("Approvers may allow similar calls for a while","standing")}
      <label>The agent's owner
        <select @change=${this.edit(r)}>
          ${Object.entries(t).map(([s,a])=>o`<option value=${s} .selected=${s===(e.owner??"")}>${a}</option>`)}
        </select>
      </label>
      <fieldset class="stack tight">
        <legend>Who may allow a call alone, in an emergency</legend>
        ${this.members("Add somebody",e.emergency??{},s=>e.emergency=s)}
      </fieldset>`}operators(){let{rule:e}=this;return!e.operators&&this.directory.active.filter(t=>t.kind==="operator").length<2?d:o`<label>From how many different operators
      <input type="number" min="1" max="64" placeholder="any" .value=${String(e.operators??"")}
        @input=${t=>ue(e,"operators",Number(ne(t)))} />
    </label>`}render(){let e=k(this.rule),t=o`<div class="actions">
      <button type="button" class="small" @click=${this.edit(()=>e.push({need:1,members:{}}))}>
        Add a group that must also ${this.guard?"agree":"approve"}
      </button>
    </div>`;return o`${this.error?dt(this.error,()=>{this.loadPins()}):d}
      ${z(e,r=>r,(r,s)=>this.group(r,s))}${e.length<ii?t:d}
      ${this.operators()}${this.tick(`Every ${this.guard?"agreement":"yes"} needs a passkey`,"passkey")}
      ${this.rule.passkey&&e.every(r=>!r.members)?ri():d}
      ${this.guard?d:this.decisionFields()}`}};m([g({attribute:!1})],W.prototype,"directory",2),m([g({attribute:!1})],W.prototype,"domain",2),m([g({attribute:!1})],W.prototype,"rule",2),m([g({type:Boolean})],W.prototype,"guard",2),m([v()],W.prototype,"pinnables",2),m([v()],W.prototype,"error",2),W=m([w("dd-rule-form")],W);function ni({domain:n,owners:i,record:e}){let t={...structuredClone(e),domain:n,owners:i};return e?.domain!==n&&delete t.policy,t}var se=class extends M{constructor(){super(...arguments);this.settle=new Re(this)}willUpdate(){this.hasUpdated||([this.draft,this.base]=[ni(this.domain),this.domain.version?.sha256]),this.settle.watch(this.proposal?"review":"edit")}close(){this.dispatchEvent(new CustomEvent("closed"))}async review(){let e=await ve(this.domain.domain),t=await At(this.directory,e,this.draft);e.version?.sha256!==this.base&&t.warnings.unshift("Somebody has changed the record since you began. Check that you do not undo that."),this.proposal=t,scrollTo(0,0)}async send(e){await Rt(e),this.close()}firstRule(e){let{rule:t}=O(this.draft,this.domain.owners.length);return e==="change"&&t?{groups:structuredClone(k(t)),...t.passkey&&{passkey:!0}}:{groups:[e==="rule"?Je(this.domain.domain):{need:1,members:{}}]}}ruleCard(e,t,r,s){let a=this.draft[t],c=()=>{a?delete this.draft[t]:this.draft[t]=this.firstRule(t),this.requestUpdate()},p=a?o`<dd-rule-form .directory=${this.directory} .domain=${this.domain} .rule=${a} ?guard=${t==="change"}>
        </dd-rule-form>`:o`<p class="muted">${s}</p>`;return o`<div role="group" aria-label=${e}>${$(e,o`
      <label class="choice"><input type="checkbox" .checked=${!!a} @change=${c} />${r}</label>${p}`)}
    </div>`}setPolicy(e){let{value:t}=e.target;t.trim()?this.draft.policy=t:delete this.draft.policy}form(){let e=this.draft.policy??"";return o`<form class="stack" ?hidden=${!!this.proposal} @submit=${this.submits(()=>this.review())}>
      <div class="columns">
        ${this.ruleCard("Who approves","rule","A rule decides","The owners' grants decide.")}
        ${this.ruleCard("Who can change it","change","Name who must agree to a change","A majority of the owners, and the rule's groups if it names people.")}
      </div>
      ${$("The policy",o`<textarea class="mono" aria-label="The policy" rows=${e?20:3} spellcheck="false"
        placeholder="None" .value=${e} @input=${this.setPolicy}></textarea>`)}
      ${this.proposal?d:this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${this.busy}>Review the change</button>
        <button type="button" class="quiet" @click=${this.close}>Cancel</button>
      </div>
    </form>`}reviewCard(e){let{directory:t}=this,{comparison:r,obstacles:s,warnings:a,agrees:c}=e,{record:p,current:h}=r,l=r.owners??[],u=this.busy||s.length>0||!this.settle.armed;return $("Review the change",o`
      ${s.map(L=>y("bad","This cannot be proposed",f(L)))}
      ${gt(r)}
      ${Ee(t,p)}
      ${a.length>0?y("warn","Before you propose",a.map(L=>o`<p>${f(L)}</p>`)):d}
      <h3>Until then</h3>
      <p>
        ${ee(t,{record:h,owners:l})}
        ${c?"Your proposal counts as your agreement.":"Your proposal only asks them, and is no agreement."}
      </p>
      ${this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${u} @click=${()=>this.run(()=>this.send(e))}>Propose</button>
        <button @click=${()=>[this.proposal,this.error]=[void 0,void 0]}>Edit again</button>
      </div>`)}render(){return o`${this.form()}${this.proposal?this.reviewCard(this.proposal):d}`}};m([g({attribute:!1})],se.prototype,"directory",2),m([g({attribute:!1})],se.prototype,"domain",2),m([v()],se.prototype,"proposal",2),se=m([w("dd-record-editor")],se);var oe=class extends M{async withdraw(){let[i,e]=[{change:this.summary.sha256},this.summary.passkeys?.[this.directory.me.id]];await(e?Me("registry.withdraw_domain",i,e):T("registry.withdraw_domain",i)),this.dispatchEvent(new CustomEvent("answered",{bubbles:!0}))}answer(){let{me:i}=this.directory,{sha256:e,by:t,agreed:r,awaits:s}=this.summary,a={ask:"review",kind:"registry.set_domain",subject:e,title:"",body_schema:{},context:{...this.change}},c=this.change&&s?.includes(i.id)&&i.kind!=="operator",p=o`<div class="actions">
      <button ?disabled=${this.busy} @click=${()=>this.run(()=>this.withdraw())}>
        ${t===i.id?"Withdraw":"Take back my agreement"}
      </button>
    </div>`;return o`${c?o`<dd-answer .asks=${[a]}></dd-answer>`:d}
      ${t===i.id||r?.includes(i.id)?p:d}`}operatorsHint(){let[i]=this.summary.awaits?.filter(e=>this.directory.get(e)?.kind==="operator")??[];return i?$t(i):d}render(){let{directory:i,change:e}=this,{by:t,agreed:r,awaits:s=[],expires_ms:a}=this.summary;return $("A change waits for agreement",[ct([["Proposed by",x(i,t)],["Agreed",r?.length?P(i,r):"Nobody yet"],["Still asked",P(i,s)]]),e?[yt(e),Ee(i,e.record)]:d,this.operatorsHint(),this.failure(),this.answer()],o`<span class="muted">${ae(a)}</span>`)}};m([g({attribute:!1})],oe.prototype,"directory",2),m([g({attribute:!1})],oe.prototype,"summary",2),m([g({attribute:!1})],oe.prototype,"change",2),oe=m([w("dd-pending-change")],oe);function Qe({version:n,record:i,reset:e}){return[D(n?`Version ${n.version}`:"No record"),i?.policy?D("Policy","accent"):d,e?D("Will be reset","bad"):d]}function si(n,{domain:i,pending:e=[]}){let t=r=>n.domains.some(s=>s.domain===r);return e.filter(r=>r.domain===i||!t(r.domain)&&_(i,r.domain))}var Ge=class extends G{constructor(){super(...arguments);this.directory=new S(this,()=>A.fetch());this.live=new V(this,this.directory.reload,Y,6e4)}domain(e,t){let{record:r,owners:s}=t,a=[...Map.groupBy(si(e,t),c=>c.domain)].map(([c,p])=>o`<p class="toned warn">Waiting for agreement: ${C(p.length,"change")} of ${j(c)}.</p>`);return $(j(t.domain),o`
      <p>
        ${$e(e,r?.rule,s)}
        ${r?.rule&&be(e,r.rule).map(c=>o` ${c}`)}
      </p>
      <p class="muted">${ee(e,t)}</p>${a}`,o`<div class="row tight">${Qe(t)}</div>`)}open(e){e.preventDefault(),pt(Ie(H(new FormData(e.target),"domain")).slice(1))}view(e){if(e.version<4)return Be("Rules");if(e.domains.length===0)return o`<div class="card">${Se("rules","No rules yet",o`Grants alone decide, and
        <a href="#/people">People</a> shows them.
        An operator sets the first rule with <code>deliberd domain set</code>.`)}</div>`;let t=e.domains.toSorted((r,s)=>+!r.record-+!s.record);return o`${t.map(r=>this.domain(e,r))}
      <form class="inline-form" @submit=${this.open}>
        <label>Look up a domain, or give it a rule of its own
          <input name="domain" required maxlength="128" autocomplete="off" spellcheck="false" />
        </label>
        <button>Open</button>
      </form>`}render(){return o`${R("Rules","Who may approve what, and who can change that.")}
      ${this.directory.render(e=>this.view(e))}`}};Ge=m([w("dd-rules")],Ge);function oi({domain:n,pending:i=[]}){return Promise.all(i.filter(e=>e.domain===n).map(async e=>({summary:e,text:await je(E("registry.domain_change",{change:e.sha256}))})))}async function ai(n){let[i,e,t]=await Promise.all([A.fetch(),ve(n),me()]),[r,s]=await Promise.all([X(I(e.record).map(a=>a.id)),oi(e)]);return{directory:i,domain:e,reports:t,changes:s,signers:new Q(i,r)}}function ci({directory:n,domain:{record:i,owners:e}}){let{me:t,lead:r}=n;return n.seats(O(i,e.length).rule,e).flat().includes(t.id)&&t.kind!=="operator"||r&&e.includes(t.operator)}function It({directory:n,domain:i,signers:e},t){let r=I({domain:i.domain,owners:[],rule:t}),s=n.seats(t,i.owners).flatMap((l,u)=>k(t)[u]?.holders?l:[]),a=e.able(t,i.owners).flat(),c=r.map(l=>o`<li><div>
    <div class="row tight">
      ${x(n,l.id)}${e.isLive(l)?d:D("Cannot sign","bad")}
    </div>
    <div class="muted">${l.passkey?"Passkey":"Origin"} <code>${l.pin}</code></div>
  </div></li>`),p=s.map(l=>o`<li>
    <div class="row tight">${x(n,l)}${a.includes(l)?d:D("No passkey","warn")}</div>
  </li>`),h=r.length>0?"Everybody, and their pinned keys":"Everybody";return o`<details><summary>${h}</summary><ul class="roster">${c}${p}</ul></details>`}function di(n){let{directory:i,signers:e,domain:{record:t,owners:r}}=n,s=t?.rule;return $("Who approves",o`<p>${$e(i,s,r)}</p>
    ${e.canMeet(s,r)?d:y("bad","Too few can sign to meet this rule")}
    ${s&&o`<ul class="sentences">
        ${be(i,s).map(c=>o`<li>${c}</li>`)}
        ${t.readers==="members"?o`<li>${"Only the requester, its owner, the approvers and the operators may read a decision."}</li>`:d}
      </ul>${It(n,s)}`}`)}function pi(n){let{directory:i,signers:e,domain:t}=n,{rule:r,owners:s}=O(t.record,t.owners.length),a=t.owners.flatMap(c=>i.leadsOf(c)).map(c=>c.id);return $("Who can change it",o`<p>${ee(i,t)}</p>
    ${e.canMeet(r,t.owners)?d:y("bad","Too few can sign to change this record")}
    ${a.length>0?o`<p class="muted">${P(i,a)} can propose a change here.</p>`:d}
    ${s>0?o`<p class="muted">An operator agrees with <code>deliberd inbox</code>.</p>`:d}
    ${r&&It(n,r)}`)}function li({directory:n,domain:{record:i,version:e},reports:t}){if(!i?.policy)return d;let r=[...t.values()].filter(l=>l.policy.domain===i.domain&&n.get(l.id)?.active),s=r.filter(l=>l.policy.version!==e?.version),a=s.map(l=>o`<li><div class="row tight">${x(n,l.id)}${he(n,l,!0)}</div></li>`),p=`Of the agents that you can see, ${r.length-s.length} of ${r.length} last reported this version.`,h=s.length>0?o`<details><summary>${p}</summary><ul class="roster">${a}</ul></details>`:o`<p class="muted">${p}</p>`;return $("The policy",o`${r.length>0?h:d}<pre>${f(i.policy)}</pre>`)}function mi({directory:n,domain:{domain:i,record:e,reset:t,stale:r}}){return[e&&e.domain!==i?y("neutral",o`This domain has no record of its own, so ${j(e.domain)} applies`):d,t?y("warn",`On ${U(t.at_ms)}, a new claim removes this record`,o`${P(n,t.owners??[],"or")} can call that off.`):d,r?y("warn","An owner was replaced without its approval","Verifiers refuse approvals by holders until the record is set again."):d]}var fe=class extends G{constructor(){super(...arguments);this.domain="";this.editing=!1;this.page=new S(this,()=>ai(this.domain));this.live=new V(this,this.page.reload,Y,6e4)}close(){this.editing=!1,this.page.reload()}view(e){let{directory:t,domain:r,changes:s}=e;return this.editing?o`<dd-record-editor .directory=${t} .domain=${r} @closed=${this.close}></dd-record-editor>`:o`${mi(e)}
      ${z(s,a=>a.summary.sha256,({summary:a,text:c})=>o`
        <dd-pending-change .directory=${t} .summary=${a} .change=${c} @answered=${this.page.reload}>
        </dd-pending-change>`)}
      <div class="columns">${di(e)}${pi(e)}</div>${li(e)}`}render(){let e=this.page.value,t=o`<button class="primary" @click=${()=>this.editing=!0}>Propose a change</button>`,r=e&&o`${Qe(e.domain)} Owned by ${P(e.directory,e.domain.owners)}`;return o`${R(f(this.domain),r,e&&!this.editing&&ci(e)?t:void 0)}
      ${this.page.render(s=>this.view(s))}`}};m([g()],fe.prototype,"domain",2),m([v()],fe.prototype,"editing",2),fe=m([w("dd-record")],fe);var Xe=(n,i)=>o`<a class="back" href=${n}>${Te("back")}${i}</a>`,Io=()=>o`<dd-people></dd-people>`,jo=n=>o`${Xe("#/people","People")}<dd-person .principal=${n}></dd-person>`,Eo=n=>o`${Xe("#/people","People")}<dd-approver .query=${n}></dd-approver>`,No=()=>o`<dd-rules></dd-rules>`,qo=n=>o`${Xe("#/rules","Rules")}<dd-record .domain=${n}></dd-record>`;export{Eo as approverPage,Io as peoplePage,jo as personPage,qo as recordPage,No as rulesPage};
