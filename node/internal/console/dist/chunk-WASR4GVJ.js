import{$ as bt,T as vt,U as Ie,V as $t,W as D,X as G,Y as j,Z as _,_ as je,aa as wt,ba as kt,ca as xt,da as Dt}from"./chunk-NUPLTPVK.js";import{d as Ae,g as Se}from"./chunk-6C4YES4N.js";import{a as V,c as ut}from"./chunk-PJDPGN73.js";import{c as ft,n as gt,o as yt,r as A}from"./chunk-ARSWYQUQ.js";import"./chunk-A6N7UU7I.js";import"./chunk-KKFROWWH.js";import{c as I}from"./chunk-CISMYP66.js";import{b as Me}from"./chunk-CHLR3SY2.js";import"./chunk-KWDH32HF.js";import{a as O}from"./chunk-7LTOMD5K.js";import{D as We,W as Te,X as pt,ca as L,d as Pe,ea as ht,p as st,q as nt,r as ot,u as at,w as ct}from"./chunk-V667GWF6.js";import{a as rt}from"./chunk-PUV56M67.js";import"./chunk-WPWUQL6C.js";import{a as z}from"./chunk-VSZTZLZN.js";import"./chunk-V32FL5F2.js";import{k as Re}from"./chunk-6EMLPBHQ.js";import{c as q,d as dt,e as U,j as ye,k as ne}from"./chunk-66ZHKIMV.js";import{A as K,a as m,c as o,f as p,h as w,i as y,j as v,k as Le,n as f,o as C,q as R,r as $,u as x,v as lt,w as Oe,y as g,z as mt}from"./chunk-RXPSTJXB.js";async function Fe(s,i){let e=[],t;do{let r=await I(s,{limit:500,after:t});e.push(...r[i]??[]),t=r.next}while(t);return e}async function ve(s){let i=await I("registry.domain",{domain:s});return{...i,domain:s,owners:i.owners??[]}}async function _t(){let s=await Fe("registry.domains","domains");return Promise.all(s.map(i=>ve(i.domain)))}var F=async s=>(await I("registry.keys",{id:s})).keys,Ee=s=>s.catch(i=>{if(!(i instanceof Pe&&!i.transient))throw i}),Y=s=>/^(registry|membership)\./.test(s.type),J=({id:s,kind:i,operator:e})=>i==="human"&&s.startsWith(e)&&/^::sso(-\d+)?$/.test(s.slice(e.length)),S=class s{#e;#t;#i;constructor({me:i,lead:e,version:t,principals:r,grants:n,domains:a}){[this.me,this.lead,this.version,this.domains]=[i,e,t,a],this.active=r.filter(c=>c.active),this.#e=new Map(r.map(c=>[c.id,c])),this.#t=Map.groupBy(n,c=>c.principal),this.#i=Map.groupBy(this.active.filter(c=>c.kind==="agent"),c=>c.owner??"")}static async fetch(){let i=Te();if(!i)throw pt();let[e,{now:t},r,n,a]=await Promise.all([F(i.id),ut(),Fe("registry.list","principals"),Fe("registry.grants","grants"),_t()]),c=e.some(d=>d.kid===i.jwk.kid&&d.scope?.includes("people"));return new s({me:i,lead:c,version:t,principals:r,grants:n,domains:a})}get(i){return this.#e.get(i)}get people(){return this.active.filter(i=>i.kind==="human"&&!J(i))}get teams(){return this.domains.filter(({domain:i,record:e,owners:t})=>e?.policy&&!i.endsWith("*")&&t.includes(this.me.operator))}agentsOf(i){return this.#i.get(i)??[]}grantsOf(i){return this.#t.get(i)??[]}manages(i){return this.lead&&i.active&&i.kind!=="operator"&&i.operator===this.me.operator}leadsOf(i){return this.people.filter(e=>e.operator===i&&e.scopes?.includes("people"))}hasAuthority(i,e){let t=({pattern:n})=>n===e?1/0:n.length,r=this.grantsOf(i).filter(n=>G(n.pattern,e));return Number(r.toSorted((n,a)=>t(a)-t(n))[0]?.authority)>0}candidates({members:i,holders:e},t){if(!e)return Object.keys(i??{}).sort();let r=n=>t.includes(n.operator)&&this.hasAuthority(n.id,e);return this.active.filter(r).map(n=>n.id)}seats(i,e){let t=new Set;return D(i).map(r=>{let n=this.candidates(r,e).filter(a=>!t.has(a));for(let a of n)t.add(a);return n})}};var Wt=s=>`#/people/${encodeURIComponent(s)}`;function B(s,i){let e=s.get(i)?.name;return e&&e!==i?`${C(e)} (${i})`:i}var k=(s,i)=>o`<a href=${Wt(i)}>${f(B(s,i))}</a>`,M=s=>o`<a href=${je(s)}>${f(s)}</a>`,Be=(s,i="and")=>s.map((e,t)=>o`${t===0?"":t===s.length-1?` ${i} `:", "}${e}`),Pt=8;function P(s,i,e="and"){let t=i.length>Pt?i.slice(0,Pt-2):i,r=t===i?[]:[q(i.length-t.length,"other")];return Be([...t.map(n=>k(s,n)),...r],e)}function Ft(s,{need:i,holders:e},t){let r=P(s,t);return e?o`${i} of those who may approve in <code>${f(e)}</code>
      (now ${t.length>0?r:"nobody"})`:i===t.length?r:o`${i} of ${r}`}function Lt(s,i,e){let t=s.seats(i,e),r=D(i).map((a,c)=>Ft(s,a,t[c]??[])),n=(i.operators??0)>1?`, from ${i.operators} different operators`:"";return o`${r.map((a,c)=>o`${c>0?", and also ":""}${a}`)}${n}`}function $e(s,i,e){if(!i)return o`There is no rule: the grants that ${P(s,e)} gave decide.`;let t=Lt(s,i,e);if(i.owner==="only")return o`Only the agent's owner approves, who must be ${t}.`;let r=i.owner==="never"?" The agent's owner does not count, nor do their other agents.":"";return o`A request needs the approval of ${t}.${r}`}function be(s,i){let e=Object.keys(i.emergency??{});return[i.passkey&&"Every yes needs a passkey.",i.reason&&"Every yes needs a reason.",i.veto?"One rejection ends a request.":"A rejection ends a request only if too few are left to approve it.",i.standing?"Approvers may allow similar calls for a while.":"There are no standing approvals.",e.length>0&&o`In an emergency, ${P(s,e,"or")} may allow a call alone.`].filter(Boolean)}function X(s,{record:i,owners:e}){let t=j(i,e.length),r=t.owners===e.length?o`the ${e.length>1?"operators":"operator"} ${P(s,e)}`:o`${t.owners} of the operators ${P(s,e)}`,n=t.rule&&Lt(s,t.rule,e);return o`A change needs the agreement of
    ${n}${t.rule?.passkey?", each with a passkey":""}${n&&t.owners>0?", and of ":""}${t.owners>0?r:p}.`}function Ne(s,i){let[{rule:e},t]=[i,i.owners??[]],r=[$e(s,e,t),...e?be(s,e):[],X(s,{record:i,owners:t})];return o`<h3>Afterwards</h3><ul class="sentences">${r.map(n=>o`<li>${n}</li>`)}</ul>`}function Tt(s){return s==="*"?"in every domain":o`in <code>${f(s.replace(/\.\*$/,""))}</code>${s.endsWith("*")?" and below":""}`}function qe({pattern:s,authority:i}){let e=Number(i);return e===0?o`May ask, but not approve, ${Tt(s)}`:o`May approve ${Tt(s)}${e<1?`, with authority ${i}`:""}`}var He=s=>g("neutral",`${s} need state-machine version 4`,o`An operator switches to it with <code>deliberd upgrade 4</code>.`);function oe(s,i){if(s.version<4)return He("Changes to people in the console");let e=s.leadsOf(i).map(c=>c.id),{id:t,operator:r}=s.me,n=`deliberd console --person ${t} --scope people --as ${i}`,a=o`It can also let this browser do so, with a link from <code>${n}</code>.`;return o`<p class="muted">
    ${e.length>0?o`To invite, change or remove somebody, ask ${P(s,e,"or")}.`:p}
    The operator ${f(i)} manages people on the command line. ${i===r?a:p}
  </p>`}var H=(s,i)=>(s.get(i)??"").trim();function ce(s,i,e){let t=e?1:0;return L("registry.grant",{principal:s,pattern:i,authority:t,trust:t})}function Bt(s,i,{domain:e,record:t,owners:r}){let n=t?.rule,a=D(n)[s.seats(n,r).findIndex(u=>u.includes(i))],c={only:"their own agents' requests",never:"other people's requests","":"requests"}[n?.owner??""],d=a&&a.need>1?`, as one of ${a.need} approvers`:"",h=s.seats(j(t,r.length).rule,r).flat().includes(i),l=M(e);return[a&&o`Approves ${c} under ${l}${d}${n?.passkey?", with a passkey":""}`,Object.hasOwn(n?.emergency??{},i)&&o`May allow a call alone under ${l}, in an emergency`,h&&o`Has a say in changes of ${l}`].filter(Boolean)}var ae=class extends A{async add(i){await ce(this.principal.id,H(i,"pattern"),H(i,"may")==="approve"),this.querySelector("form")?.reset(),this.dispatchEvent(new CustomEvent("changed"))}async takeBack({principal:i,pattern:e}){await L("registry.ungrant",{principal:i,pattern:e}),this.dispatchEvent(new CustomEvent("changed"))}row(i){let e=o`<button class="small" aria-label="Take back: ${C(i.pattern)}" ?disabled=${this.busy}
      @click=${()=>this.run(()=>this.takeBack(i))}>Take back</button>`;return o`<li><div>${qe(i)}</div>${this.directory.manages(this.principal)?e:p}</li>`}form(){let i=this.directory.domains.flatMap(({domain:e,record:t})=>[e,...D(t?.rule).flatMap(r=>r.holders??[])]);return o`<form class="inline-form" @submit=${this.submits(e=>this.add(e))}>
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
      <p class="muted"><code>team.*</code> covers <code>team</code> and all below it. The most specific grant applies.</p>`}render(){let{directory:i,principal:e}=this,t=i.domains.flatMap(n=>Bt(i,e.id,n)),r=i.grantsOf(e.id);return $("What they may approve",o`
      ${t.length>0?o`<ul class="sentences">${t.map(n=>o`<li>${n}.</li>`)}</ul>`:p}
      <h3>Grants</h3>
      ${r.length>0?o`<ul class="roster" aria-label="Grants">${r.map(n=>this.row(n))}</ul>`:o`<p class="muted">None.</p>`}
      ${this.failure()}${i.manages(e)?this.form():p}`)}};m([y({attribute:!1})],ae.prototype,"directory",2),m([y({attribute:!1})],ae.prototype,"principal",2),ae=m([w("dd-grants")],ae);var Z=class extends K{constructor(){super(...arguments);this.label="";this.value="";this.copied=""}select(){this.querySelector("textarea")?.select()}async copy(){this.select(),this.copied=await navigator.clipboard.writeText(this.value).then(()=>this.value,()=>"")}render(){return o`<label>${this.label}
        <textarea class="mono" readonly rows="4" .value=${this.value} @focus=${this.select}></textarea>
      </label>
      <div class="actions">
        <button class="primary" aria-live="polite" @click=${this.copy}>
          ${this.copied===this.value?"Copied":"Copy"}
        </button>
      </div>`}};m([y()],Z.prototype,"label",2),m([y()],Z.prototype,"value",2),m([v()],Z.prototype,"copied",2),Z=m([w("dd-copy")],Z);async function Ce(s,i){let{path:e}=await yt(s,i);return await nt()+e}var Ke=(s,i)=>o`
  <dd-copy label="Sign-in link for ${s}" .value=${i}></dd-copy>
  <p class="muted">
    It works once, for 15 minutes${Te()?.expires?" or until your sign-in ends":""}.
    Until then, anyone who has it can act as ${f(s)}.
    Unless it is for yourself, its browser gets a new origin, which no rule pins yet.
  </p>`;var pe=class extends A{constructor(){super(...arguments);this.query=new URLSearchParams;this.directory=new O(this,()=>S.fetch());this.registered=""}get person(){return this.query.get("person")??""}get domain(){return this.person&&(/^tools\.[\w.-]+$/.exec(this.query.get("domains")??"")?.[0]??"")}async add({me:e},t){let[r,n]=[H(t,"id"),H(t,"pattern")];this.registered!==r&&await L("registry.register",{id:r,kind:"human"}),this.registered=r,n&&await ce(r,n,!0),this.link={id:r,url:await Ce(e,r)}}newPerson(e){return o`<form class="stack" @submit=${this.submits(t=>this.add(e,t))}>
      <label>Id of a new person
        <input name="id" value=${this.person} required maxlength="128" autocomplete="off" spellcheck="false" />
      </label>
      <label>Domains in which they approve
        <input name="pattern" value=${this.domain} maxlength="128" placeholder="tools.*"
          autocomplete="off" spellcheck="false" />
      </label>
      <div class="actions"><button class="primary" ?disabled=${this.busy}>Add a person</button></div>
    </form>`}knownPerson(e,{id:t}){let{domain:r}=this,n=e.grantsOf(t),a=r&&!n.some(h=>G(h.pattern,r)),c=async()=>{await ce(t,r,!0),this.directory.reload()},d=n.length>0?n.map(h=>o`<div>${qe(h)}.</div>`):"They have no grants.";return o`${g(a?"warn":"accent",o`${k(e,t)} is registered`,d)}
      ${a?o`<div class="actions">
        <button ?disabled=${this.busy} @click=${()=>this.run(c)}>Let ${f(t)} approve alone in ${r}</button>
      </div>`:p}`}view(e){if(!e.lead){let r=this.person?"On a local node, open the link in the browser that signed in first.":void 0;return[g("warn","This browser cannot add people",r),oe(e,e.me.operator)]}if(this.link)return $("Send this link",Ke(this.link.id,this.link.url));let t=e.people.find(r=>r.id===this.person&&e.manages(r));return $("The person",[t?this.knownPerson(e,t):this.newPerson(e),this.failure()])}render(){let e=this.person?"Continue only if you have asked for this yourself. A person can approve calls.":"Somebody who approves in a browser, and runs no agent.";return o`${R("Add an approver",e)}${this.directory.render(t=>this.view(t))}`}};m([y({attribute:!1})],pe.prototype,"query",2),m([v()],pe.prototype,"link",2),pe=m([w("dd-approver")],pe);var Ht=7*864e5,Ge=s=>s.normalize("NFKD").replace(/\p{M}/gu,"").toLowerCase().match(/[a-z0-9._@]+/g)?.join("-").slice(0,100)??"",we=s=>!!s.jwk||!!s.key_counts?.device;function Ue(s,i){for(let e=1;;e++){let t=e===1?`${i}-laptop`:`${i}-laptop-${e}`,r=s.get(t);if(!r||r.active&&r.owner===i&&!we(r))return t}}function At(s,i){let e=s.get(i);if(!e||e.kind==="human"&&s.manages(e))return e;let t=e.kind==="human"?`a person of ${e.operator}`:`an ${e.kind}`,r=e.active?`${i} is the id of ${t}`:`${i} has been removed, and ids are never freed`;throw new Pe("already_exists",r,"choose another id")}async function Ut(s,i,{person:e,name:t,laptop:r}){let n=[{id:e,kind:"human",name:t&&t!==e?t:void 0},{id:r,kind:"agent",owner:e}];for(let a of n)s.get(a.id)||await L("registry.register",a),s.grantsOf(a.id).some(d=>G(d.pattern,i.claim))||await ce(a.id,i.claim,a.kind==="human")}async function Vt(s,i){let e=(await F(i)).filter(({role:t,recovery:r,kid:n,origin:a,issuer:c})=>t==="invitation"&&!r&&(a===n||c===s.jwk.kid));for(let{kid:t}of e)await L("registry.revoke",{id:i,kid:t,reason:"replaced by a new invitation"})}async function Ot(s,i,e=[]){let{token:t,body:r}=await gt(s,i,e),{result:n}=await L("registry.invite",{...r,life_ms:Ht});return{token:t,key:n}}async function St(s,i,e){let{me:t}=s;await Ut(s,i,e);for(let u of[e.laptop,e.person])await Vt(t,u);let r=await Ot(t,e.laptop),n=e.browser&&await Ot(t,e.person,e.browser),[a="",...c]=await ot(),d=a.replace(/^http:\/\/127\.0\.0\.1\b/,"http://localhost"),h=[d!==a&&await ft()?d:a,...c],l={cluster:t.cluster,nodes:h,policy:i.domain,agent:r.token,person:n?.token};return{text:`ddj1.${ct(at(JSON.stringify(l)))}`,address:h[0]??"",expires:r.key.expires_ms}}var zt={"claude-code":"Claude Code",codex:"Codex",gemini:"Gemini CLI"},Rt=s=>s.target.value.trim(),E=class extends A{constructor(){super(...arguments);this.name="";this.chosenId="";this.codingAgent="claude-code";this.begun="";this.leads=new O(this,async()=>{let e=this.known?.id;return{id:e,people:!!e&&(await F(e)).some(t=>t.scope?.includes("people"))}})}firstUpdated(){this.querySelector(".card-body :is(input, button)")?.focus()}get known(){return this.person??this.namesake}get personId(){return this.person?.id??(this.chosenId||Ge(this.name))}async submit(e,t){let[r,n]=[await S.fetch(),this.personId],a=At(r,n);if(a&&!this.person&&![this.begun,this.namesake?.id].includes(n)){this.namesake=a,this.leads.reload();return}this.begun=n;let d=!a||!we(a)||e.has("browser")?e.has("lead")?["people"]:[]:void 0,h={person:n,name:this.name,laptop:Ue(r,n),browser:d};this.made={...h,...await St(r,t,h)}}nameFields(){let e=t=>r=>[this[t],this.namesake]=[Rt(r),void 0];return o`<div class="inline-form">
      <label>Name <input required maxlength="128" autocomplete="off" @input=${e("name")} /></label>
      <label>Id
        <input maxlength="100" pattern="[\\w.:@\\/\\-]+" title="Letters from a to z, digits, and . _ : @ / -"
          ?required=${!Ge(this.name)} placeholder=${Ge(this.name)} autocomplete="off" spellcheck="false"
          @input=${e("chosenId")} />
      </label>
    </div>`}existing(e){let t=we(e),r=o`${k(this.directory,e.id)} is already here${t?"":", and has not signed in"}`;return o`${this.person?p:g("warn",r,"If you mean somebody else, give another id. Whoever gets this invitation acts for that person.")}
      <p>The invitation adds the agent <code>${Ue(this.directory,e.id)}</code>,
        and replaces the unused ones.</p>
      ${t?o`<label class="choice">
          <input type="checkbox" name="browser" />Also sign in a browser there. Rules that pin this person will not accept it.
        </label>`:p}`}form(e){let{known:t}=this,r=t&&this.leads.value?.id===t.id?this.leads.value:void 0,n=this.submits(async h=>{let l=e.find(u=>u.domain===H(h,"team"))??e[0];l&&await this.submit(h,l)}),a=o`<label>Team
      <select name="team">${e.map(({domain:h})=>o`<option value=${h}>${C(h)}</option>`)}</select>
    </label>`,c=this.directory.me.expires?", until your sign-in ends":"",d=o`<label class="choice">
      <input type="checkbox" name="lead" .checked=${r?.people??!1} />
      ${t&&we(t)?"That browser":"They"} may also manage people${c}
    </label>`;return o`<form class="stack" @submit=${n}>
      ${this.person?p:this.nameFields()}${e.length>1?a:p}
      ${t?this.existing(t):p}${t?this.leads.render(()=>d):d}${this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${this.busy||t&&!r}>
          ${this.namesake?"Invite the same person":"Make the invitation"}
        </button>
      </div>
    </form>`}command({text:e,address:t,expires:r,person:n,laptop:a,browser:c}){return o`<p>
        Send this to ${f(B(this.directory,n))}, over a private channel.
        It enrols the agent <code>${a}</code>,
        installs the team's policy${c?", and signs their browser in":""}.
      </p>
      <label>Their coding agent
        <select @change=${h=>this.codingAgent=Rt(h)}>
          ${Object.entries(zt).map(([h,l])=>o`<option value=${h}>${l}</option>`)}
        </select>
      </label>
      <dd-copy label="Command to send" .value=${`deliberd hook install ${this.codingAgent} --join ${e}`}></dd-copy>
      <p class="muted">
        It works once, for whoever has it${r?o`, until ${U(r)} (${ne(r)})`:p}.
        ${this.directory.me.expires?"It cannot outlast your present sign-in, even if you renew that.":p}
        It is not shown again.
      </p>
      ${st(t)?g("warn","This works only on this computer","The command names this page's address. For other machines, open the console at one that they can reach."):p}`}body(){let{teams:e,me:t}=this.directory;return this.made?this.command(this.made):e.length>0?this.form(e):g("neutral","There is no team yet",o`A team is a record that has a policy. The operator sets one up with
      <code>deliberd agent invite ${t.kind==="human"?t.id:"NAME"} --lead --as ${t.operator}</code>.`)}render(){let e=()=>this.dispatchEvent(new CustomEvent("closed"));return $(this.person?"Invite a laptop":"Invite a developer",this.body(),o`<button class="small quiet" @click=${e}>Close</button>`)}};m([y({attribute:!1})],E.prototype,"directory",2),m([y({attribute:!1})],E.prototype,"person",2),m([v()],E.prototype,"name",2),m([v()],E.prototype,"chosenId",2),m([v()],E.prototype,"namesake",2),m([v()],E.prototype,"made",2),m([v()],E.prototype,"codingAgent",2),E=m([w("dd-invite")],E);async function de(s){let i=await Ee(I("gate.agents",{owner:s}));return new Map(i?.agents?.map(e=>[e.id,e]))}function Yt(s,{policy:{domain:i,version:e}}){if(!i)return x("Its own policy file",s.teams.length>0?"warn":"neutral");let t=s.domains.find(n=>n.domain===i)?.version?.version,r=t===e?x("Current","good"):x(t?`Version ${t} is current`:"No such record now","warn");return o`<span>${M(i)}, version ${e}</span> ${r}`}function le(s,i,e){return i?o`${Yt(s,i)} <span class="muted">reported ${ye(i.last_ms)}</span>`:e?o`<span class="muted">Has not reported yet</span>`:void 0}function ke({me:s,lead:i},e){return[e.id,e.owner,e.operator].includes(s.id)||i&&e.operator===s.operator}var Mt=50;function xe(s,i){if(!i.active)return x("Removed","bad");let{device:e=0,invitation:t=0,passkey:r=0}=i.key_counts??{},n=s.version>=4&&!i.jwk&&e===0;return[i.id===s.me.id?x("You","accent"):p,i.scopes?.includes("people")?x("Manages people","accent"):p,r>0?x("Passkey","good"):p,n?x(t>0?"Invited":"No key","warn"):p]}function Jt(s){let i=s.domains.flatMap(({domain:e,record:t,owners:r})=>s.seats(t?.rule,r).flat().map(n=>({id:n,domain:e})));return Map.groupBy(i,e=>e.id)}var ee=class extends K{constructor(){super(...arguments);this.search="";this.limit=Mt;this.inviting=!1;this.page=new O(this,async()=>{let[e,t]=await Promise.all([S.fetch(),de()]);return{directory:e,reports:t,seats:Jt(e)}});this.live=new V(this,this.page.reload,Y,6e4)}isFound(e,t){return[t,...e.agentsOf(t.id)].flatMap(({id:n,name:a})=>[n,a??""]).some(n=>n.toLowerCase().includes(this.search.trim().toLowerCase()))}agent(e,t,r){return o`<div class="row tight">
      ${k(e,t.id)}${xe(e,t)}
      ${le(e,r,ke(e,t)&&e.version>=4)}
    </div>`}person({directory:e,reports:t,seats:r},n){let a=r.get(n.id)?.map(l=>l.domain)??[],c=e.grantsOf(n.id).filter(({pattern:l,authority:u})=>Number(u)>0&&!a.some(T=>G(l,T))),d=[...a.map(M),...c.map(l=>f(l.pattern))],h=n.operator===e.me.operator?p:o` · of ${f(n.operator)}`;return o`<li>
      <div>
        <div class="row tight"><strong>${k(e,n.id)}</strong>${xe(e,n)}</div>
        <div class="muted">${d.length>0?o`Approves in ${Be(d)}`:"Approves nothing"}${h}</div>
      </div>
      <div>${e.agentsOf(n.id).map(l=>this.agent(e,l,t.get(l.id)))}</div>
    </li>`}list(e,t,r){let n=o`<div class="actions">
      <button @click=${()=>this.limit+=Mt}>Show more</button>
      <span class="muted">${q(t.length-this.limit,"other")} not shown</span>
    </div>`,a=o`<ul class="roster" aria-label=${e}>${z(t.slice(0,this.limit),d=>d.id,r)}</ul>`,c=o`<p class="muted">${this.search?"Nobody matches.":"Nobody yet."}</p>`;return $(e,[t.length>0?a:c,t.length>this.limit?n:p],x(t.length))}lists(e){let{directory:t,reports:r}=e,n=u=>u.filter(T=>this.isFound(t,T)),a=n(t.agentsOf("")),c=n(t.active.filter(J)),d=u=>o`<li><div class="row tight">${k(t,u.id)}${xe(t,u)}</div></li>`,h=u=>o`<li>${this.agent(t,u,r.get(u.id))}</li>`,l=o`<dd-invite .directory=${t} @closed=${()=>this.inviting=!1}></dd-invite>`;return o`${t.lead?p:oe(t,t.me.operator)}
      ${this.inviting?l:p}
      <input type="search" aria-label="Search people and agents" placeholder="Search people and agents"
        @input=${u=>this.search=u.target.value} />
      ${this.list("People",n(t.people),u=>this.person(e,u))}
      ${a.length>0?this.list("Agents without an owner",a,h):p}
      ${c.length>0?this.list("Services",c,d):p}`}render(){let e=o`<a class="button" href="#/approver">Add an approver</a>
      <button class="primary" ?disabled=${this.inviting} @click=${()=>this.inviting=!0}>
        ${Le("plus")}Invite a developer
      </button>`;return o`${R("People","Who approves what, and which policy their agents use.",this.page.value?.directory.lead?e:void 0)}
      ${this.page.render(r=>this.lists(r))}`}};m([v()],ee.prototype,"search",2),m([v()],ee.prototype,"limit",2),m([v()],ee.prototype,"inviting",2),ee=m([w("dd-people")],ee);var ze=s=>o`<code class="nowrap" title=${s}>${s.slice(0,8)}</code>`,Ve=({name:s="",kid:i})=>o`“${f(s)}” ${ze(i)}`;function Ye(s,i){let e=i.find(t=>t.kid===s.issuer);return s.recovered?o` with a recovery code${e?o` from ${Ve(e)}`:p}`:e?o` from ${Ve(e)}`:p}var Je=(s,i)=>o`${Ve(s)}, added on ${U(s.since_ms)}${Ye(s,i)}`;function It(s,i,e){if(i.length===0)return p;let t=o`This also signs ${f(s)} out of ${q(i.length,"other device")}`;return g("bad",t,o`
    <ul aria-label="Other devices that end">${i.map(r=>o`<li>${Je(r,e)}</li>`)}</ul>
    Whatever came from a device ends with it, because a thief could have added it. If ${f(s)} still uses one of
    these, cancel, and have them revoke the lost device from there, under Devices. That keeps the one they use.`)}var jt=s=>g("warn",o`${f(s)} would have no device left`,o`They could approve nothing until they sign in again. Afterwards, send them a link from “New sign-in link”.`);var Et=({id:s,kid:i},e)=>({id:s,kid:i,reason:"revoked in the console",invited:e});async function Qt(s,{id:i,kid:e},t){let r=e?await F(i):[],n=r.filter(c=>c.role==="device"),a=n.filter(c=>t.includes(c.kid));return{all:r,chosen:a.find(c=>c.kid===e),further:a.filter(c=>c.kid!==e),noneLeft:a.length>0&&a.length===n.length&&!s.get(i)?.jwk}}async function Xt(s,i,e){let{id:t,kid:r}=i,n={id:t,kid:r,invited:e,signer:s.me.jwk.kid},a=await I("registry.dependents",n),c=a.dependents.filter(b=>b.kind==="agent").map(b=>b.id),d=({kind:b,principal:ge})=>(b==="device"||b==="key")&&![t,...c].includes(ge),h=a.dependents.filter(b=>b.effect!=="kept"&&b.id!==r),l=[r??t,...h.map(b=>b.id)],[u,T]=await Promise.all([Qt(s,i,l),Ie("registry.revoke",Et(i,e))]);return{invited:e,devices:u,dependents:h.filter(b=>!d(b)&&!u.further.some(ge=>ge.kid===b.id)),guests:[...new Set(a.dependents.filter(d).map(b=>b.principal))],losses:T}}var Zt={delegation:"MCP client",invitation:"unused link",spare:"spare key"},te=class extends A{constructor(){super(...arguments);this.consequences=new O(this,()=>Xt(this.directory,this.target,this.invited));this.settle=new Me(this)}willUpdate(){this.consequences.value&&this.settle.watch(this.consequences.value.invited??"default")}firstUpdated(){this.querySelector("section")?.focus()}close(){this.dispatchEvent(new CustomEvent("closed"))}async confirm(){await L("registry.revoke",Et(this.target,this.invited)),this.close()}dependent({kind:e,id:t,name:r,principal:n,effect:a}){if(e==="agent")return o`<li>The agent ${k(this.directory,t)} is revoked.</li>`;if(e==="request")return o`<li>The waiting request “${f(r??"")}” of ${k(this.directory,n)} is withdrawn.</li>`;if(e==="standing")return o`<li>The standing approval of ${k(this.directory,n)} for ${f(r??"")} ends.</li>`;let c=n===this.target.id?p:o` of ${k(this.directory,n)}`,d=a==="paused"?"is paused":"stops working";return o`<li>The ${Zt[e]??e} ${r?o`“${f(r)}”`:p}${c} ${d}.</li>`}loss({domain:e,dead:t=[],unmet:r,requesters:n,frozen:a}){let c=n?o`Requests of ${P(this.directory,n)} could no longer be approved. `:"Its rule could be met as before. ",h=[t.length>0?o`It pins ${P(this.directory,t)}, who could no longer sign there. `:p,t.length>0&&this.target.kid?"A new sign-in link or passkey does not bring a pin back: pin the new one under Rules. ":p,r?"Too few would be left to approve a request. ":c,a?"Too few would be left to change it. Change it first: afterwards that can take a reset, and 7 days.":"It could be changed as before."];return g(r||a?"bad":"warn",o`The record ${M(e)}`,h)}guests(e){let t=(this.invited??(this.target.kid?"revoke":"keep"))==="revoke",r=()=>{this.invited=t?"keep":"revoke",this.consequences.reload()},n=P(this.directory,e),a=t?o`Devices of ${n} stop working too`:o`Devices of ${n} keep working`;return g(t?"warn":"neutral",a,o`They were invited or registered by ${f(this.target.name)}.
      <label class="choice">
        <input type="checkbox" .checked=${t} @change=${r} />Somebody may have misused it: end those devices too
      </label>`)}itself({chosen:e,all:t}){let{id:r,kid:n}=this.target;return e?o`The device ${Je(e,t)}, stops working.`:n?"This key stops working.":o`${f(r)} can sign nothing more, and the id is never free again.`}render(){let{id:e,kid:t,name:r}=this.target,n=this.consequences.value?.devices.further.length??0,a=!t&&this.directory.get(e)?.kind==="human"?"Remove":"Revoke",c=this.consequences.render(({dependents:h,devices:l,guests:u,losses:T})=>o`
      <ul aria-label="What ends">
        <li>${this.itself(l)}</li>
        ${h.map(b=>this.dependent(b))}
      </ul>
      ${It(e,l.further,l.all)}${l.noneLeft?jt(e):p}
      ${u.length>0?this.guests(u):p}${T.defects.map(b=>this.loss(b))}
      ${T.failure?g("warn","No preview",f(T.failure)):p}`),d=!this.busy&&this.settle.armed&&this.consequences.value?.invited===this.invited;return o`<section class="card removal" tabindex="-1" aria-label="${a} ${r}">
      <header><h2>${a} ${f(r)}?</h2><span class="muted">This cannot be undone.</span></header>
      <div class="card-body">${c}${this.failure()}
        <div class="actions">
          <button class="danger" ?disabled=${!d} @click=${()=>this.run(()=>this.confirm())}>
            Yes, ${a.toLowerCase()}${n>0?` ${n+1} devices`:p}
          </button>
          <button class="quiet" @click=${this.close}>Cancel</button>
        </div>
      </div>
    </section>`}};m([y({attribute:!1})],te.prototype,"directory",2),m([y({attribute:!1})],te.prototype,"target",2),m([v()],te.prototype,"invited",2),te=m([w("dd-removal")],te);async function ei(s){let[i,e]=await Promise.all([S.fetch(),de()]),t=i.get(s);if(!t?.active)return{directory:i,reports:e,one:t,keys:[],passkeys:[]};let r=[s,...i.agentsOf(s).map(c=>c.id)],[n,a=[]]=await Promise.all([Promise.all(r.map(F)),Ae(s)]);return{directory:i,reports:e,one:t,keys:n.flat(),passkeys:a}}var Nt=(s,i,e)=>o`<a class="button ${e}" href="#/activity?${new URLSearchParams({[s]:i}).toString()}"
    aria-label="Activity of ${i}">Activity</a>`,De=(s,i,e)=>i.length>0?$(s,o`<ul class="roster" aria-label=${s}>${i}</ul>`):e?$(s,o`<p class="muted">${e}</p>`):p,Q=class extends A{constructor(){super(...arguments);this.principal="";this.link="";this.inviting=!1;this.page=new O(this,()=>ei(this.principal));this.live=new V(this,this.page.reload,Y,6e4)}revokeButton(e,t){return e?o`<button class="small" aria-label="Revoke: ${C(t.name)}" @click=${()=>this.doomed=t}>
      Revoke
    </button>`:p}agent(e,t,r){let n=ke(e,t)&&e.version>=4,a=r?.missing?x(`${q(r.missing,"call")} missing`,"warn"):p;return o`<li>
      <div>
        <div class="row tight"><strong>${k(e,t.id)}</strong>${xe(e,t)}</div>
        <div class="row tight">${le(e,r,n)}${a}</div>
      </div>
      <div class="actions">
        ${n?Nt("actor",t.id,"small"):p}
        ${this.revokeButton(e.manages(t),{id:t.id,name:t.id})}
      </div>
    </li>`}key(e,t,r){let{id:n,kid:a,scope:c=[]}=t,d=t.name??(t.recovery?"Recovery code":`Link for ${n}`),h=a===this.page.value?.directory.me.jwk.kid;return o`<li>
      <div>
        <div class="row tight">
          <strong>${f(d)}</strong>${ze(a)}${h?x("This device","accent"):p}
          ${t.recovered?x("Recovered","accent"):p}
          ${c.includes("people")?x("Manages people","accent"):p}
        </div>
        <div class="muted">
          Added ${ye(t.since_ms)}${Ye(t,r)}
          ${t.expires_ms?o` · ${ne(t.expires_ms)}`:p}
          ${t.role==="device"&&t.origin?o`<br />Origin <code>${t.origin}</code>`:p}
        </div>
      </div>
      ${this.revokeButton(e&&!h,{id:n,kid:a,name:d})}
    </li>`}passkey(e,{kid:t,name:r="Passkey",since_ms:n}){return o`<li>
      <div><strong>${f(r)}</strong><div class="muted">Added ${ye(n)}<br /><code>${t}</code></div></div>
      ${this.revokeButton(e,{id:this.principal,kid:t,name:r})}
    </li>`}keys({directory:e,keys:t,passkeys:r},n){let a=e.manages(n),c=l=>t.filter(u=>(u.recovery?"device":u.role)===l&&(u.id===n.id||l==="invitation")).map(u=>this.key(a,u,t)),d=o`<li><div>
      <strong>Key file</strong>
      <div class="muted">${n.origin?o`Origin <code>${n.origin}</code>`:"The primary key"}</div>
    </div></li>`,h=r.map(l=>this.passkey(a&&n.id!==e.me.id,l));return o`<div class="stack">
      ${De("Devices",[...n.jwk?[d]:[],...c("device")],"None yet.")}
      ${De("Passkeys",h,n.kind==="human"?"None yet.":void 0)}
      ${De("Open invitations",c("invitation"))}${De("MCP clients",c("delegation"))}
    </div>`}actions(e,t){if(t.kind!=="human")return;let r=ke(e,t)&&e.version>=4?Nt("owner",t.id,""):p;if(!e.manages(t)||J(t))return r;let n=async()=>{this.link=await Ce(e.me,t.id)},a=()=>this.doomed={id:t.id,name:B(e,t.id)};return o`${r}
      <button @click=${()=>this.inviting=!0}>Invite a laptop</button>
      <button ?disabled=${this.busy} @click=${()=>this.run(n)}>New sign-in link</button>
      ${t.id===e.me.id?p:o`<button class="danger" @click=${a}>Remove…</button>`}`}removal(e,t){return rt(t,o`<dd-removal .directory=${e} .target=${t} @closed=${()=>{this.doomed=void 0,this.page.reload()}}></dd-removal>`)}details(e,t){let{directory:r,reports:n}=e,c=(t.kind==="agent"?[t]:r.agentsOf(t.id)).map(h=>this.agent(r,h,n.get(h.id))),d=o`<dd-invite .directory=${r} .person=${t}
      @closed=${()=>this.inviting=!1}></dd-invite>`;return o`${this.failure()}${this.doomed?this.removal(r,this.doomed):p}
      ${this.link?$("Send this link",Ke(t.id,this.link)):p}
      ${this.inviting?d:p}
      <div class="columns">
        <div class="stack">
          ${De(t.kind==="agent"?"Policy":"Agents",c,"None yet.")}
          <dd-grants .directory=${r} .principal=${t} @changed=${this.page.reload}></dd-grants>
        </div>
        ${this.keys(e,t)}
      </div>
      ${r.manages(t)||t.kind==="operator"?p:oe(r,t.operator)}`}view(e){let{directory:t,one:r}=e;if(!r)return[R("Not found"),Oe("people","Nobody has this id",f(this.principal))];let n=r.owner?o`, owned by ${k(t,r.owner)}`:p,a=r.kind==="operator"?"An operator":o`${r.kind==="agent"?"An agent":"A person"} of ${f(r.operator)}${n}`,c=f(B(t,r.id));if(r.active&&J(r)){let l=g("neutral","This is the single sign-on service, and no person",o`Revoking its key signs everybody out who uses it, until the operator runs <code>deliberd sso setup</code> again.`);return[R(c,o`A service of ${f(r.operator)}`,this.actions(t,r)),l,this.doomed?this.removal(t,this.doomed):p,this.keys(e,r)]}if(r.active)return[R(c,a,this.actions(t,r)),this.details(e,r)];let{at_ms:d=0,by:h=""}=r.revoked??{};return[R(c,a,this.actions(t,r)),g("neutral",o`Removed by ${k(t,h)} on ${U(d)}`,"What they signed before stays valid.")]}render(){return this.page.render(e=>this.view(e))}};m([y()],Q.prototype,"principal",2),m([v()],Q.prototype,"doomed",2),m([v()],Q.prototype,"link",2),m([v()],Q.prototype,"inviting",2),Q=m([w("dd-person")],Q);async function ti(s){let[{origins:i=[]},e=[]]=await Promise.all([I("registry.get",{id:s}),Ae(s)]);return[...i.map(({origin:t,keys:r,installed_by:n})=>({pin:t,passkey:!1,kids:r??[],description:`installed by ${n}`})),...e.map(({kid:t,name:r="passkey"})=>({pin:t,passkey:!0,kids:[t],description:r}))]}async function he(s){return new Map(await Promise.all([...new Set(s)].map(async i=>[i,await ti(i)])))}var me=class{constructor(i,e){this.directory=i;this.pinnables=e}isActive(i){return!!this.directory.get(i)?.active}isLive({id:i,pin:e,passkey:t}){let r=this.pinnables.get(i)?.find(n=>n.pin===e&&n.passkey===t);return this.isActive(i)&&!!r?.kids.length}holds(i,e){return this.isActive(i)&&(!e||(this.directory.get(i)?.key_counts?.passkey??0)>0)}able(i,e){let[t,r]=[this.directory.seats(i,e),i?.passkey??!1];return D(i).map(({members:n},a)=>(t[a]??[]).filter(c=>n?this.isLive({id:c,pin:n[c]??"",passkey:r}):this.holds(c,r)))}};function ii(s,i){let e=(t,r)=>D(t).reduce((n,a)=>n+(r&&a.holders?0:a.need),0);return[!0,!1].some(t=>e(s,t)<e(i,t))||(s.operators??1)<(i.operators??1)||!!i.passkey&&!s.passkey}function ri(s,{record:i,owners:e}){let t=_(i).map(({id:a,pin:c})=>`${a} ${c}`),r=new Set(_(s).filter(({id:a,pin:c})=>!t.includes(`${a} ${c}`)).map(a=>a.id)),n=D(j(s,e.length).rule).some(({need:a,members:c})=>c&&a===Object.keys(c).length);return[r.size>0&&`The pins of ${dt([...r])} are new. Ask each whether it is the key that they made.`,s.rule&&s.change&&ii(s.change,s.rule)&&"A change asks for less than the rule does. Those who can change it could replace the rule, and approve alone.",n&&"A change needs every member of a group. If one of them leaves or loses their keys, only a reset helps.",i?.rule?.standing&&"A new version ends the standing approvals that were given under this one."].filter(a=>typeof a=="string")}function si(s,i,e,t,r){let{id:n,kind:a}=s.me,c=D(e)[i.able(e,t).findIndex(d=>d.includes(n))];return a!=="operator"&&!!c&&(!c.members||!!e?.passkey||c.members[n]===r)}async function qt(s,i,e){let{record:t,owners:r,version:n}=i,{me:a}=s,c={...structuredClone(e),owners:r},d=t?.domain===c.domain?n?.version:void 0,h=[..._(c),..._(t)].map(N=>N.id),[l,u]=await Promise.all([bt(c,t),he([a.id,...h])]),T=new me(s,u),{rule:b}=j(t,r.length),ge=u.get(a.id)?.find(N=>N.kids.includes(a.jwk.kid))?.pin,et=si(s,T,b,r,ge),tt=d&&!i.stale&&We(c)===We(t),it=[c.rule,c.change].flatMap(D).some(({members:N})=>N&&Object.keys(N).length===0),Gt=tt||it?[]:$t(await Ie("registry.set_domain",{record:c,previous:d}));return{comparison:{record:c,previous:d,current:t,owners:r},obstacles:[tt&&"Nothing has changed.",it&&"A group has no members.",...l.obstacles].filter(N=>typeof N=="string"),warnings:[...l.warnings,...ri(c,i),...Gt],agrees:et,passkey:et&&!!b?.passkey,pin:D(b).flatMap(({members:N})=>N?.[a.id]??[])[0]}}async function Ct({comparison:s,passkey:i,pin:e}){let[t,r]=["registry.set_domain",await xt(s)];await(i?Se(t,r,e):L(t,r))}var ni=8,ie=s=>s.target.value;function ue(s,i,e){e?s[i]=e:delete s[i]}var Qe=s=>({need:1,holders:s.replace(/\.\*$/,"")}),oi=()=>g("warn","This rule pins nobody's passkey","An operator, a lead's device or single sign-on can give holders passkeys of its own. Name members to pin theirs."),W=class extends K{constructor(){super(...arguments);this.guard=!1;this.pinnables=new Map}get memberLists(){return[...D(this.rule).map(e=>e.members),this.rule.emergency].filter(e=>!!e)}connectedCallback(){super.connectedCallback(),this.loadPins()}edit(e){return t=>{e(t),Object.keys(this.rule.emergency??{}).length===0&&delete this.rule.emergency,this.requestUpdate()}}choicesFor(e){return this.pinnables.get(e)?.filter(t=>t.passkey===!!this.rule.passkey)??[]}defaultPin(e){let t=_(this.domain.record).find(n=>n.id===e&&n.passkey===!!this.rule.passkey),r=this.choicesFor(e);return t?.pin??(r.length===1?r[0]?.pin:void 0)??""}async loadPins(){try{let e=await he(this.memberLists.flatMap(t=>Object.keys(t)));[this.pinnables,this.error]=[new Map([...this.pinnables,...e]),void 0]}catch(e){this.error=e}for(let e of this.memberLists)for(let t of Object.keys(e))this.pinnables.has(t)&&(e[t]||=this.defaultPin(t))}requirePasskey(e){ue(this.rule,"passkey",e),e&&delete this.rule.standing;for(let t of this.memberLists)for(let r of Object.keys(t))t[r]="";this.loadPins()}member(e,t){let[r,n,a]=[this.choicesFor(t),e[t],this.rule.passkey?"passkey":"key"],c=this.pinnables.has(t),d=c&&n&&!r.some(u=>u.pin===n),h=c?r.length>0?`Choose a ${a}`:`Has no ${a} yet`:"Loading\u2026",l=(u,T)=>o`<option value=${u} .selected=${Re(u===n)}>${T}</option>`;return o`<li>
      <label>
        <span>Pinned ${a} of ${f(B(this.directory,t))}</span>
        <select class="mono" required @change=${this.edit(u=>e[t]=ie(u))}>
          ${n&&c?p:l(n??"",h)}${d?l(n,`${n} (cannot sign)`):p}
          ${r.map(u=>l(u.pin,`${u.pin} (${C(u.description)})`))}
        </select>
      </label>
      <button type="button" aria-label="Take out: ${t}" @click=${this.edit(()=>delete e[t])}>Take out</button>
    </li>`}members(e,t,r){let n=c=>{r({...t,[ie(c)]:""}),c.target.value="",this.loadPins()},a=this.directory.active.filter(c=>!Object.hasOwn(t,c.id)&&!c.owner&&!J(c)).toSorted((c,d)=>+(c.kind!=="human")-+(d.kind!=="human"));return o`<ul class="pins">${z(Object.keys(t),c=>c,c=>this.member(t,c))}</ul>
      <select aria-label=${e} @change=${this.edit(n)}>
        <option value="">${e}…</option>
        ${z(a,c=>c.id,({id:c})=>o`<option value=${c}>${B(this.directory,c)}</option>`)}
      </select>`}holders(e){let t=this.directory.candidates(e,this.domain.owners);return o`<label>Domain of the grant
        <input required maxlength="128" spellcheck="false" .value=${Re(e.holders??"")}
          @input=${this.edit(r=>e.holders=ie(r).trim())} />
      </label>
      <p class="muted">Now: ${t.length>0?P(this.directory,t):"nobody"}.</p>`}switchKind(e,t){ue(e,"members",t==="members"?e.members??{}:void 0),ue(e,"holders",t==="members"?void 0:Qe(this.domain.domain).holders)}group(e,t){let r=D(this.rule),n=o`<button type="button" @click=${this.edit(()=>r.splice(t,1))}>Remove the group</button>`;return o`<fieldset class="group stack tight">
      <legend>Group ${t+1}</legend>
      <div class="inline-form">
        <label class="narrow">Needed
          <input type="number" required min="1" max="64" .value=${String(e.need)}
            @input=${a=>e.need=Number(ie(a))} />
        </label>
        <label>Out of
          <select @change=${this.edit(a=>this.switchKind(e,ie(a)))}>
            <option value="members" .selected=${!!e.members}>named people</option>
            <option value="holders" .selected=${!e.members}>all who have a grant</option>
          </select>
        </label>
        ${r.length>1?n:p}
      </div>
      ${e.members?this.members("Add a member",e.members,a=>e.members=a):this.holders(e)}
    </fieldset>`}tick(e,t){let r=n=>{let{checked:a}=n.target;t==="passkey"?this.requirePasskey(a):ue(this.rule,t,a)};return o`<label class="choice">
      <input type="checkbox" .checked=${Re(!!this.rule[t])} ?disabled=${t==="standing"&&!!this.rule.passkey}
        @change=${this.edit(r)} />${e}
    </label>`}decisionFields(){let{rule:e}=this,t={"":"counts like anybody else",never:"never counts",only:"alone counts"},r=n=>ue(e,"owner",ie(n));return o`${this.tick("Every yes needs a reason","reason")}
      ${this.tick("One rejection ends a request","veto")}
      ${this.tick("Approvers may allow similar calls for a while","standing")}
      <label>The agent's owner
        <select @change=${this.edit(r)}>
          ${Object.entries(t).map(([n,a])=>o`<option value=${n} .selected=${n===(e.owner??"")}>${a}</option>`)}
        </select>
      </label>
      <fieldset class="stack tight">
        <legend>Who may allow a call alone, in an emergency</legend>
        ${this.members("Add somebody",e.emergency??{},n=>e.emergency=n)}
      </fieldset>`}operators(){let{rule:e}=this;return!e.operators&&this.directory.active.filter(t=>t.kind==="operator").length<2?p:o`<label>From how many different operators
      <input type="number" min="1" max="64" placeholder="any" .value=${String(e.operators??"")}
        @input=${t=>ue(e,"operators",Number(ie(t)))} />
    </label>`}render(){let e=D(this.rule),t=o`<div class="actions">
      <button type="button" class="small" @click=${this.edit(()=>e.push({need:1,members:{}}))}>
        Add a group that must also ${this.guard?"agree":"approve"}
      </button>
    </div>`;return o`${this.error?mt(this.error,()=>{this.loadPins()}):p}
      ${z(e,r=>r,(r,n)=>this.group(r,n))}${e.length<ni?t:p}
      ${this.operators()}${this.tick(`Every ${this.guard?"agreement":"yes"} needs a passkey`,"passkey")}
      ${this.rule.passkey&&e.every(r=>!r.members)?oi():p}
      ${this.guard?p:this.decisionFields()}`}};m([y({attribute:!1})],W.prototype,"directory",2),m([y({attribute:!1})],W.prototype,"domain",2),m([y({attribute:!1})],W.prototype,"rule",2),m([y({type:Boolean})],W.prototype,"guard",2),m([v()],W.prototype,"pinnables",2),m([v()],W.prototype,"error",2),W=m([w("dd-rule-form")],W);function ai({domain:s,owners:i,record:e}){let t={...structuredClone(e),domain:s,owners:i};return e?.domain!==s&&delete t.policy,t}var re=class extends A{constructor(){super(...arguments);this.settle=new Me(this)}willUpdate(){this.hasUpdated||([this.draft,this.base]=[ai(this.domain),this.domain.version?.sha256]),this.settle.watch(this.proposal?"review":"edit")}close(){this.dispatchEvent(new CustomEvent("closed"))}async review(){let e=await ve(this.domain.domain),t=await qt(this.directory,e,this.draft);e.version?.sha256!==this.base&&t.warnings.unshift("Somebody has changed the record since you began. Check that you do not undo that."),this.proposal=t,scrollTo(0,0)}async send(e){await Ct(e),this.close()}firstRule(e){let{rule:t}=j(this.draft,this.domain.owners.length);return e==="change"&&t?{groups:structuredClone(D(t)),...t.passkey&&{passkey:!0}}:{groups:[e==="rule"?Qe(this.domain.domain):{need:1,members:{}}]}}ruleCard(e,t,r,n){let a=this.draft[t],c=()=>{a?delete this.draft[t]:this.draft[t]=this.firstRule(t),this.requestUpdate()},d=a?o`<dd-rule-form .directory=${this.directory} .domain=${this.domain} .rule=${a} ?guard=${t==="change"}>
        </dd-rule-form>`:o`<p class="muted">${n}</p>`;return o`<div role="group" aria-label=${e}>${$(e,o`
      <label class="choice"><input type="checkbox" .checked=${!!a} @change=${c} />${r}</label>${d}`)}
    </div>`}setPolicy(e){let{value:t}=e.target;t.trim()?this.draft.policy=t:delete this.draft.policy}form(){let e=this.draft.policy??"";return o`<form class="stack" ?hidden=${!!this.proposal} @submit=${this.submits(()=>this.review())}>
      <div class="columns">
        ${this.ruleCard("Who approves","rule","A rule decides","The owners' grants decide.")}
        ${this.ruleCard("Who can change it","change","Name who must agree to a change","A majority of the owners, and the rule's groups if it names people.")}
      </div>
      ${$("The policy",o`<textarea class="mono" aria-label="The policy" rows=${e?20:3} spellcheck="false"
        placeholder="None" .value=${e} @input=${this.setPolicy}></textarea>`)}
      ${this.proposal?p:this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${this.busy}>Review the change</button>
        <button type="button" class="quiet" @click=${this.close}>Cancel</button>
      </div>
    </form>`}reviewCard(e){let{directory:t}=this,{comparison:r,obstacles:n,warnings:a,agrees:c}=e,{record:d,current:h}=r,l=r.owners??[],u=this.busy||n.length>0||!this.settle.armed;return $("Review the change",o`
      ${n.map(T=>g("bad","This cannot be proposed",f(T)))}
      ${wt(r)}
      ${Ne(t,d)}
      ${a.length>0?g("warn","Before you propose",a.map(T=>o`<p>${f(T)}</p>`)):p}
      <h3>Until then</h3>
      <p>
        ${X(t,{record:h,owners:l})}
        ${c?"Your proposal counts as your agreement.":"Your proposal only asks them, and is no agreement."}
      </p>
      ${this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${u} @click=${()=>this.run(()=>this.send(e))}>Propose</button>
        <button @click=${()=>[this.proposal,this.error]=[void 0,void 0]}>Edit again</button>
      </div>`)}render(){return o`${this.form()}${this.proposal?this.reviewCard(this.proposal):p}`}};m([y({attribute:!1})],re.prototype,"directory",2),m([y({attribute:!1})],re.prototype,"domain",2),m([v()],re.prototype,"proposal",2),re=m([w("dd-record-editor")],re);var se=class extends A{async withdraw(){let[i,e]=[{change:this.summary.sha256},this.summary.passkeys?.[this.directory.me.id]];await(e?Se("registry.withdraw_domain",i,e):L("registry.withdraw_domain",i)),this.dispatchEvent(new CustomEvent("answered",{bubbles:!0}))}answer(){let{me:i}=this.directory,{sha256:e,by:t,agreed:r,awaits:n}=this.summary,a={ask:"review",kind:"registry.set_domain",subject:e,title:"",body_schema:{},context:{...this.change}},c=this.change&&n?.includes(i.id)&&i.kind!=="operator",d=o`<div class="actions">
      <button ?disabled=${this.busy} @click=${()=>this.run(()=>this.withdraw())}>
        ${t===i.id?"Withdraw":"Take back my agreement"}
      </button>
    </div>`;return o`${c?o`<dd-answer .asks=${[a]}></dd-answer>`:p}
      ${t===i.id||r?.includes(i.id)?d:p}`}operatorsHint(){let[i]=this.summary.awaits?.filter(e=>this.directory.get(e)?.kind==="operator")??[];return i?Dt(i):p}render(){let{directory:i,change:e}=this,{by:t,agreed:r,awaits:n=[],expires_ms:a}=this.summary;return $("A change waits for agreement",[lt([["Proposed by",k(i,t)],["Agreed",r?.length?P(i,r):"Nobody yet"],["Still asked",P(i,n)]]),e?[kt(e),Ne(i,e.record)]:p,this.operatorsHint(),this.failure(),this.answer()],o`<span class="muted">${ne(a)}</span>`)}};m([y({attribute:!1})],se.prototype,"directory",2),m([y({attribute:!1})],se.prototype,"summary",2),m([y({attribute:!1})],se.prototype,"change",2),se=m([w("dd-pending-change")],se);function Xe({version:s,record:i,reset:e}){return[x(s?`Version ${s.version}`:"No record"),i?.policy?x("Policy","accent"):p,e?x("Will be reset","bad"):p]}function ci(s,{domain:i,pending:e=[]}){let t=r=>s.domains.some(n=>n.domain===r);return e.filter(r=>r.domain===i||!t(r.domain)&&G(i,r.domain))}var _e=class extends K{constructor(){super(...arguments);this.directory=new O(this,()=>S.fetch());this.live=new V(this,this.directory.reload,Y,6e4)}domain(e,t){let{record:r,owners:n}=t,a=[...Map.groupBy(ci(e,t),c=>c.domain)].map(([c,d])=>o`<p class="toned warn">Waiting for agreement: ${q(d.length,"change")} of ${M(c)}.</p>`);return $(M(t.domain),o`
      <p>
        ${$e(e,r?.rule,n)}
        ${r?.rule&&be(e,r.rule).map(c=>o` ${c}`)}
      </p>
      <p class="muted">${X(e,t)}</p>${a}`,o`<div class="row tight">${Xe(t)}</div>`)}open(e){e.preventDefault(),ht(je(H(new FormData(e.target),"domain")).slice(1))}view(e){if(e.version<4)return He("Rules");if(e.domains.length===0)return o`<div class="card">${Oe("rules","No rules yet",o`Grants alone decide, and
        <a href="#/people">People</a> shows them.
        An operator sets the first rule with <code>deliberd domain set</code>.`)}</div>`;let t=e.domains.toSorted((r,n)=>+!r.record-+!n.record);return o`${t.map(r=>this.domain(e,r))}
      <form class="inline-form" @submit=${this.open}>
        <label>Look up a domain, or give it a rule of its own
          <input name="domain" required maxlength="128" autocomplete="off" spellcheck="false" />
        </label>
        <button>Open</button>
      </form>`}render(){return o`${R("Rules","Who may approve what, and who can change that.")}
      ${this.directory.render(e=>this.view(e))}`}};_e=m([w("dd-rules")],_e);function pi({domain:s,pending:i=[]}){return Promise.all(i.filter(e=>e.domain===s).map(async e=>({summary:e,text:await Ee(I("registry.domain_change",{change:e.sha256}))})))}async function di(s){let[i,e,t]=await Promise.all([S.fetch(),ve(s),de()]),r=e.record?.domain??e.claim,[n,a,{defects:c}]=await Promise.all([he(_(e.record).map(h=>h.id)),pi(e),vt(r)]),d=c.find(h=>h.domain===r);return{directory:i,domain:e,reports:t,changes:a,defect:d,signers:new me(i,n)}}function li({directory:s,domain:{record:i,owners:e}}){let{me:t,lead:r}=s;return s.seats(j(i,e.length).rule,e).flat().includes(t.id)&&t.kind!=="operator"||r&&e.includes(t.operator)}function Kt({directory:s,domain:i,signers:e},t){let r=_({domain:i.domain,owners:[],rule:t}),n=s.seats(t,i.owners).flatMap((l,u)=>D(t)[u]?.holders?l:[]),a=e.able(t,i.owners).flat(),c=r.map(l=>o`<li><div>
    <div class="row tight">
      ${k(s,l.id)}${e.isLive(l)?p:x("Cannot sign","bad")}
    </div>
    <div class="muted">${l.passkey?"Passkey":"Origin"} <code>${l.pin}</code></div>
  </div></li>`),d=n.map(l=>o`<li>
    <div class="row tight">${k(s,l)}${a.includes(l)?p:x("No passkey","warn")}</div>
  </li>`),h=r.length>0?"Everybody, and their pinned keys":"Everybody";return o`<details><summary>${h}</summary><ul class="roster">${c}${d}</ul></details>`}function mi(s){let{directory:i,defect:e,domain:{record:t,owners:r}}=s,n=t?.rule;return $("Who approves",o`<p>${$e(i,n,r)}</p>
    ${e?.unmet?g("bad","Too few can sign to meet this rule"):p}
    ${e?.requesters&&o`<p>Requests of ${P(i,e.requesters)} cannot be approved.</p>`}
    ${n&&o`<ul class="sentences">
        ${be(i,n).map(c=>o`<li>${c}</li>`)}
        ${t.readers==="members"?o`<li>${"Only the requester, its owner, the approvers and the operators may read a decision."}</li>`:p}
      </ul>${Kt(s,n)}`}`)}function hi(s){let{directory:i,defect:e,domain:t}=s,{rule:r,owners:n}=j(t.record,t.owners.length),a=t.owners.flatMap(c=>i.leadsOf(c)).map(c=>c.id);return $("Who can change it",o`<p>${X(i,t)}</p>
    ${e?.unchecked?g("warn","This record has too many members and grants to be checked"):p}
    ${e?.frozen?g("bad","Too few can sign to change this record"):p}
    ${a.length>0?o`<p class="muted">${P(i,a)} can propose a change here.</p>`:p}
    ${n>0?o`<p class="muted">An operator agrees with <code>deliberd inbox</code>.</p>`:p}
    ${r&&Kt(s,r)}`)}function ui({directory:s,domain:{record:i,version:e},reports:t}){if(!i?.policy)return p;let r=[...t.values()].filter(l=>l.policy.domain===i.domain&&s.get(l.id)?.active),n=r.filter(l=>l.policy.version!==e?.version),a=n.map(l=>o`<li><div class="row tight">${k(s,l.id)}${le(s,l,!0)}</div></li>`),d=`Of the agents that you can see, ${r.length-n.length} of ${r.length} last reported this version.`,h=n.length>0?o`<details><summary>${d}</summary><ul class="roster">${a}</ul></details>`:o`<p class="muted">${d}</p>`;return $("The policy",o`${r.length>0?h:p}<pre>${f(i.policy)}</pre>`)}function fi({directory:s,domain:{domain:i,record:e,reset:t,stale:r}}){return[e&&e.domain!==i?g("neutral",o`This domain has no record of its own, so ${M(e.domain)} applies`):p,t?g("warn",`On ${U(t.at_ms)}, a new claim removes this record`,o`${P(s,t.owners??[],"or")} can call that off.`):p,r?g("warn","An owner was replaced without its approval","Verifiers refuse approvals by holders until the record is set again."):p]}var fe=class extends K{constructor(){super(...arguments);this.domain="";this.editing=!1;this.page=new O(this,()=>di(this.domain));this.live=new V(this,this.page.reload,Y,6e4)}close(){this.editing=!1,this.page.reload()}view(e){let{directory:t,domain:r,changes:n}=e;return this.editing?o`<dd-record-editor .directory=${t} .domain=${r} @closed=${this.close}></dd-record-editor>`:o`${fi(e)}
      ${z(n,a=>a.summary.sha256,({summary:a,text:c})=>o`
        <dd-pending-change .directory=${t} .summary=${a} .change=${c} @answered=${this.page.reload}>
        </dd-pending-change>`)}
      <div class="columns">${mi(e)}${hi(e)}</div>${ui(e)}`}render(){let e=this.page.value,t=o`<button class="primary" @click=${()=>this.editing=!0}>Propose a change</button>`,r=e&&o`${Xe(e.domain)} Owned by ${P(e.directory,e.domain.owners)}`;return o`${R(f(this.domain),r,e&&!this.editing&&li(e)?t:void 0)}
      ${this.page.render(n=>this.view(n))}`}};m([y()],fe.prototype,"domain",2),m([v()],fe.prototype,"editing",2),fe=m([w("dd-record")],fe);var Ze=(s,i)=>o`<a class="back" href=${s}>${Le("back")}${i}</a>`,qo=()=>o`<dd-people></dd-people>`,Co=s=>o`${Ze("#/people","People")}<dd-person .principal=${s}></dd-person>`,Ko=s=>o`${Ze("#/people","People")}<dd-approver .query=${s}></dd-approver>`,Go=()=>o`<dd-rules></dd-rules>`,_o=s=>o`${Ze("#/rules","Rules")}<dd-record .domain=${s}></dd-record>`;export{Ko as approverPage,qo as peoplePage,Co as personPage,_o as recordPage,Go as rulesPage};
