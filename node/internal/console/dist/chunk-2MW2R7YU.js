import{R as Pt,S as Dt,T as Lt,U as Tt,V as St,t as Oe,v as V,w as Re,x as Y,y as Q,z as O}from"./chunk-IQVGH5GO.js";import{a as lt}from"./chunk-MVRLS7FL.js";import{d as Ae,i as ut}from"./chunk-ZRNR74YA.js";import{a as j}from"./chunk-WQ4DUN4Q.js";import{c as pt,n as mt,o as ht,r as R}from"./chunk-WFXAVLOW.js";import{A as ke,B as je,C as ce,a as D,b as ft,c as gt,d as B,e as I,f as G,g as yt,h as vt,i as $t,k as oe,m as bt,n as Ie,o as wt,q as W,r as x,s as M,t as kt,u as S,v as Ee,w as Ne,x as ae,y as Ce,z as xt}from"./chunk-7FLM4TRE.js";import"./chunk-KKFROWWH.js";import{c as C}from"./chunk-CYFEY7HV.js";import{b as qe}from"./chunk-CHLR3SY2.js";import"./chunk-QHCPOVXZ.js";import"./chunk-QIAHEMHE.js";import{a as T}from"./chunk-7LTOMD5K.js";import{B as be,U as nt,aa as L,b as tt,da as dt,n as it,o as Te,p as rt,s as st,u as ot}from"./chunk-GAYNIJRV.js";import{a as et}from"./chunk-PUV56M67.js";import"./chunk-NWH645AL.js";import{a as z}from"./chunk-VSZTZLZN.js";import"./chunk-V32FL5F2.js";import{k as Me}from"./chunk-6EMLPBHQ.js";import{c as F,e as U,k as we,l as ne}from"./chunk-RJL5H7DZ.js";import{A as q,a as l,c as s,f as d,h as b,i as y,j as v,k as se,n as f,o as H,q as A,r as $,u as w,v as at,w as Se,y as g,z as ct}from"./chunk-RXPSTJXB.js";var K=(n,r)=>(n.get(r)??"").trim();function le(n,r,e){let t=e?1:0;return L("registry.grant",{principal:n,pattern:r,authority:t,trust:t})}function Ft(n,r,{domain:e,record:t,owners:i}){let o=t?.rule,a=D(o)[n.seats(o,i).findIndex(u=>u.includes(r))],c={only:"their own agents' requests",never:"other people's requests","":"requests"}[o?.owner??""],p=a&&a.need>1?`, as one of ${a.need} approvers`:"",h=n.seats(I(t,i.length).rule,i).flat().includes(r),m=M(e);return[a&&s`Approves ${c} under ${m}${p}${o?.passkey?", with a passkey":""}`,Object.hasOwn(o?.emergency??{},r)&&s`May allow a call alone under ${m}, in an emergency`,h&&s`Has a say in changes of ${m}`].filter(Boolean)}var de=class extends R{async add(r){await le(this.principal.id,K(r,"pattern"),K(r,"may")==="approve"),this.querySelector("form")?.reset(),this.dispatchEvent(new CustomEvent("changed"))}async takeBack({principal:r,pattern:e}){await L("registry.ungrant",{principal:r,pattern:e}),this.dispatchEvent(new CustomEvent("changed"))}row(r){let e=s`<button class="small" aria-label="Take back: ${H(r.pattern)}" ?disabled=${this.busy}
      @click=${()=>this.run(()=>this.takeBack(r))}>Take back</button>`;return s`<li><div>${je(r)}</div>${this.directory.manages(this.principal)?e:d}</li>`}form(){let r=this.directory.domains.flatMap(({domain:e,record:t})=>[e,...D(t?.rule).flatMap(i=>i.holders??[])]);return s`<form class="inline-form" @submit=${this.submits(e=>this.add(e))}>
        <label>Let them
          <select name="may">
            <option value="approve">approve</option>
            <option value="ask" ?selected=${this.principal.kind==="agent"}>only ask</option>
          </select>
        </label>
        <label>In the domain
          <input name="pattern" list="known-domains" required maxlength="128" autocomplete="off" spellcheck="false" />
        </label>
        <datalist id="known-domains">${[...new Set(r)].map(e=>s`<option value=${e}></option>`)}</datalist>
        <button ?disabled=${this.busy}>Grant</button>
      </form>
      <p class="muted"><code>team.*</code> covers <code>team</code> and all below it. The most specific grant applies.</p>`}render(){let{directory:r,principal:e}=this,t=r.domains.flatMap(o=>Ft(r,e.id,o)),i=r.grantsOf(e.id);return $("What they may approve",s`
      ${t.length>0?s`<ul class="sentences">${t.map(o=>s`<li>${o}.</li>`)}</ul>`:d}
      <h3>Grants</h3>
      ${i.length>0?s`<ul class="roster" aria-label="Grants">${i.map(o=>this.row(o))}</ul>`:s`<p class="muted">None.</p>`}
      ${this.failure()}${r.manages(e)?this.form():d}`)}};l([y({attribute:!1})],de.prototype,"directory",2),l([y({attribute:!1})],de.prototype,"principal",2),de=l([b("dd-grants")],de);var X=class extends q{constructor(){super(...arguments);this.label="";this.value="";this.copied=""}select(){this.querySelector("textarea")?.select()}async copy(){this.select(),this.copied=await navigator.clipboard.writeText(this.value).then(()=>this.value,()=>"")}render(){return s`<label>${this.label}
        <textarea class="mono" readonly rows="4" .value=${this.value} @focus=${this.select}></textarea>
      </label>
      <div class="actions">
        <button class="primary" aria-live="polite" @click=${this.copy}>
          ${this.copied===this.value?"Copied":"Copy"}
        </button>
      </div>`}};l([y()],X.prototype,"label",2),l([y()],X.prototype,"value",2),l([v()],X.prototype,"copied",2),X=l([b("dd-copy")],X);async function _e(n,r){let{path:e}=await ht(n,r);return await Te()+e}var We=(n,r)=>s`
  <dd-copy label="Sign-in link for ${n}" .value=${r}></dd-copy>
  <p class="muted">
    It works once, for 15 minutes${nt()?.expires?" or until your sign-in ends":""}.
    Until then, anyone who has it can act as ${f(n)}.
    Unless it is for yourself, its browser gets a new origin, which no rule pins yet.
  </p>`;var pe=class extends R{constructor(){super(...arguments);this.query=new URLSearchParams;this.directory=new T(this,()=>O.fetch());this.registered=""}get person(){return this.query.get("person")??""}get domain(){return this.person&&(/^tools\.[\w.-]+$/.exec(this.query.get("domains")??"")?.[0]??"")}async add({me:e},t){let[i,o]=[K(t,"id"),K(t,"pattern")];this.registered!==i&&await L("registry.register",{id:i,kind:"human"}),this.registered=i,o&&await le(i,o,!0),this.link={id:i,url:await _e(e,i)}}newPerson(e){return s`<form class="stack" @submit=${this.submits(t=>this.add(e,t))}>
      <label>Id of a new person
        <input name="id" value=${this.person} required maxlength="128" autocomplete="off" spellcheck="false" />
      </label>
      <label>Domains in which they approve
        <input name="pattern" value=${this.domain} maxlength="128" placeholder="tools.*"
          autocomplete="off" spellcheck="false" />
      </label>
      <div class="actions"><button class="primary" ?disabled=${this.busy}>Add a person</button></div>
    </form>`}knownPerson(e,{id:t}){let{domain:i}=this,o=e.grantsOf(t),a=i&&!o.some(h=>B(h.pattern,i)),c=async()=>{await le(t,i,!0),this.directory.reload()},p=o.length>0?o.map(h=>s`<div>${je(h)}.</div>`):"They have no grants.";return s`${g(a?"warn":"accent",s`${x(e,t)} is registered`,p)}
      ${a?s`<div class="actions">
        <button ?disabled=${this.busy} @click=${()=>this.run(c)}>Let ${f(t)} approve alone in ${i}</button>
      </div>`:d}`}view(e){if(!e.lead){let i=this.person?"On a local node, open the link in the browser that signed in first.":void 0;return[g("warn","This browser cannot add people",i),ce(e,e.me.operator)]}if(this.link)return $("Send this link",We(this.link.id,this.link.url));let t=e.people.find(i=>i.id===this.person&&e.manages(i));return $("The person",[t?this.knownPerson(e,t):this.newPerson(e),this.failure()])}render(){let e=this.person?"Continue only if you have asked for this yourself. A person can approve calls.":"Somebody who approves in a browser, and runs no agent.";return s`${A("Add an approver",e)}${this.directory.render(t=>this.view(t))}`}};l([y({attribute:!1})],pe.prototype,"query",2),l([v()],pe.prototype,"link",2),pe=l([b("dd-approver")],pe);var Ut={private_address:"The nodes send only to public https addresses, unless the operator lists others in webhook_networks.",unreachable:"The nodes cannot reach this address.",timeout:"The chat server does not respond in time.",tls:"The nodes do not trust the chat server's certificate.",key_ended:"It has paused after a sign-out or a revocation."},Ht=s`<code class="nowrap">deliberd webhook slack URL --team</code>`,Bt=n=>`${URL.canParse(n)?new URL(n).host:""}/\u2026${n.slice(-4)}`;function Gt(n){let r=n.leadsOf(n.me.operator).map(e=>e.id);return g("neutral","Only a lead's browser can connect a channel",s`
    ${r.length>0?s`Ask ${S(n,r,"or")}.`:d} The operator does it with ${Ht}.`)}var me=class extends R{constructor(){super(...arguments);this.offer=new URLSearchParams;this.directory=new T(this,()=>O.fetch());this.channels=new T(this,async()=>(await lt({query:C})).filter(e=>e.team));this.live=new j(this,this.channels.reload,e=>e.type.startsWith("webhook."),2e3)}async connect(e){let[t,i]=[e.get("url"),e.has("commands")?"commands":"changes"],o=await L("webhook.add_slack",{url:t,team:i,console:await Te()});this.offer=new URLSearchParams,this.querySelector("form")?.reset(),history.replaceState(null,"","#/chat"),await this.sendTest(o.result)}async sendTest({webhook:e}){this.test=(await L("webhook.test",{webhook:e})).result}delivery({webhook:e,problem:t,last:i}){if(t){let o=Ut[t]??"The chat server refuses them. Check that its incoming webhook still exists.";return g("warn","Messages do not arrive",s`${o} <code>${f(t)}</code>`)}return this.test?.webhook!==e?d:i>this.test.after?g("good","The test message has arrived"):g("neutral","Sending a test message\u2026")}row(e){let t=(o,a)=>s`<button class="small" ?disabled=${this.busy} @click=${()=>this.run(a)}>${o}</button>`,i=o=>async()=>{await L(o,{webhook:e.webhook})};return s`<li>${se("bell")}
      <div>
        <div class="row"><strong>${f(Bt(e.url))}</strong>${e.paused?w("Paused","warn"):d}</div>
        <div class="muted">Messages ${e.team==="commands"?"name":"leave out"} the command.</div>
      </div>
      <div class="actions">
        ${e.paused?t("Resume",i("webhook.resume")):t("Send a test",()=>this.sendTest(e))}
        ${t("Disconnect",i("webhook.remove"))}
      </div>
    </li>`}connected(e){return $("Connected channel",s`<ul class="key-list">${this.row(e)}</ul>${this.delivery(e)}`)}form(e){if(!e.lead)return Gt(e);let t=this.offer.get("url")??"",i=g("warn","Connect only if you have created this webhook yourself",s`A link has filled in <code>${f(t)}</code>. Whoever owns that address will read your team's requests.`);return $("Connect a channel",s`<form class="stack" @submit=${this.submits(o=>this.connect(o))}>
      ${t?i:s`<p>Create an incoming webhook in Slack or Mattermost, and paste its URL.</p>`}
      <label>Webhook URL
        <input name="url" type="url" class="mono" required pattern="https?://.+" autocomplete="off" value=${t} />
      </label>
      <label class="choice">
        <input name="commands" type="checkbox" ?checked=${this.offer.get("team")==="commands"} />Messages may name the command
      </label>
      <p class="muted">Everybody in the channel, and the chat's provider, sees each request's project, its change and who answers,
        and any vote or debate that is not restricted. A command can contain a secret. To choose again, connect the same URL.</p>
      <div class="actions"><button class="primary" ?disabled=${this.busy}>Connect</button></div>
    </form>`)}render(){return s`${A("Slack or Mattermost","A channel hears when a request needs a colleague. Answers are still signed here.")}
      ${this.failure()}
      ${this.channels.render(e=>e.map(t=>this.connected(t)))}
      ${this.directory.render(e=>this.form(e))}`}};l([y({attribute:!1})],me.prototype,"offer",2),l([v()],me.prototype,"test",2),me=l([b("dd-chat")],me);var Vt=7*864e5,Ke=n=>n.normalize("NFKD").replace(/\p{M}/gu,"").toLowerCase().match(/[a-z0-9._@]+/g)?.join("-").slice(0,100)??"",xe=n=>!!n.jwk||!!n.key_counts?.device;function He(n,r){for(let e=1;;e++){let t=e===1?`${r}-laptop`:`${r}-laptop-${e}`,i=n.get(t);if(!i||i.active&&i.owner===r&&!xe(i))return t}}function Ot(n,r){let e=n.get(r);if(!e||e.kind==="human"&&n.manages(e))return e;let t=e.kind==="human"?`a person of ${e.operator}`:`an ${e.kind}`,i=e.active?`${r} is the id of ${t}`:`${r} has been removed, and ids are never freed`;throw new tt("already_exists",i,"choose another id")}async function Yt(n,r,{person:e,name:t,laptop:i}){let o=[{id:e,kind:"human",name:t&&t!==e?t:void 0},{id:i,kind:"agent",owner:e}];for(let a of o)n.get(a.id)||await L("registry.register",a),n.grantsOf(a.id).some(p=>B(p.pattern,r.claim))||await le(a.id,r.claim,a.kind==="human")}async function zt(n,r){let e=(await V(r)).filter(({role:t,recovery:i,kid:o,origin:a,issuer:c})=>t==="invitation"&&!i&&(a===o||c===n.jwk.kid));for(let{kid:t}of e)await L("registry.revoke",{id:r,kid:t,reason:"replaced by a new invitation"})}async function At(n,r,e=[]){let{token:t,body:i}=await mt(n,r,e),{result:o}=await L("registry.invite",{...i,life_ms:Vt});return{token:t,key:o}}async function Rt(n,r,e){let{me:t}=n;await Yt(n,r,e);for(let u of[e.laptop,e.person])await zt(t,u);let i=await At(t,e.laptop),o=e.browser&&await At(t,e.person,e.browser),[a="",...c]=await rt(),p=a.replace(/^http:\/\/127\.0\.0\.1\b/,"http://localhost"),h=[p!==a&&await pt()?p:a,...c],m={cluster:t.cluster,nodes:h,policy:r.domain,agent:i.token,person:o?.token};return{text:`ddj1.${ot(st(JSON.stringify(m)))}`,address:h[0]??"",expires:i.key.expires_ms}}var Jt={"claude-code":"Claude Code",codex:"Codex",gemini:"Gemini CLI"},Mt=n=>n.target.value.trim(),E=class extends R{constructor(){super(...arguments);this.name="";this.chosenId="";this.codingAgent="claude-code";this.begun="";this.leads=new T(this,async()=>{let e=this.known?.id;return{id:e,people:!!e&&(await V(e)).some(t=>t.scope?.includes("people"))}})}firstUpdated(){this.querySelector(".card-body :is(input, button)")?.focus()}get known(){return this.person??this.namesake}get personId(){return this.person?.id??(this.chosenId||Ke(this.name))}async submit(e,t){let[i,o]=[await O.fetch(),this.personId],a=Ot(i,o);if(a&&!this.person&&![this.begun,this.namesake?.id].includes(o)){this.namesake=a,this.leads.reload();return}this.begun=o;let p=!a||!xe(a)||e.has("browser")?e.has("lead")?["people"]:[]:void 0,h={person:o,name:this.name,laptop:He(i,o),browser:p};this.made={...h,...await Rt(i,t,h)}}nameFields(){let e=t=>i=>[this[t],this.namesake]=[Mt(i),void 0];return s`<div class="inline-form">
      <label>Name <input required maxlength="128" autocomplete="off" @input=${e("name")} /></label>
      <label>Id
        <input maxlength="100" pattern="[\\w.:@\\/\\-]+" title="Letters from a to z, digits, and . _ : @ / -"
          ?required=${!Ke(this.name)} placeholder=${Ke(this.name)} autocomplete="off" spellcheck="false"
          @input=${e("chosenId")} />
      </label>
    </div>`}existing(e){let t=xe(e),i=s`${x(this.directory,e.id)} is already here${t?"":", and has not signed in"}`;return s`${this.person?d:g("warn",i,"If you mean somebody else, give another id. Whoever gets this invitation acts for that person.")}
      <p>The invitation adds the agent <code>${He(this.directory,e.id)}</code>,
        and replaces the unused ones.</p>
      ${t?s`<label class="choice">
          <input type="checkbox" name="browser" />Also sign in a browser there. Rules that pin this person will not accept it.
        </label>`:d}`}form(e){let{known:t}=this,i=t&&this.leads.value?.id===t.id?this.leads.value:void 0,o=this.submits(async h=>{let m=e.find(u=>u.domain===K(h,"team"))??e[0];m&&await this.submit(h,m)}),a=s`<label>Team
      <select name="team">${e.map(({domain:h})=>s`<option value=${h}>${H(h)}</option>`)}</select>
    </label>`,c=this.directory.me.expires?", until your sign-in ends":"",p=s`<label class="choice">
      <input type="checkbox" name="lead" .checked=${i?.people??!1} />
      ${t&&xe(t)?"That browser":"They"} may also manage people${c}
    </label>`;return s`<form class="stack" @submit=${o}>
      ${this.person?d:this.nameFields()}${e.length>1?a:d}
      ${t?this.existing(t):d}${t?this.leads.render(()=>p):p}${this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${this.busy||t&&!i}>
          ${this.namesake?"Invite the same person":"Make the invitation"}
        </button>
      </div>
    </form>`}command({text:e,address:t,expires:i,person:o,laptop:a,browser:c}){return s`<p>
        Send this to ${f(W(this.directory,o))}, over a private channel.
        It enrols the agent <code>${a}</code>,
        installs the team's policy${c?", and signs their browser in":""}.
      </p>
      <label>Their coding agent
        <select @change=${h=>this.codingAgent=Mt(h)}>
          ${Object.entries(Jt).map(([h,m])=>s`<option value=${h}>${m}</option>`)}
        </select>
      </label>
      <dd-copy label="Command to send" .value=${`deliberd hook install ${this.codingAgent} --join ${e}`}></dd-copy>
      <p class="muted">
        It works once, for whoever has it${i?s`, until ${U(i)} (${ne(i)})`:d}.
        ${this.directory.me.expires?"It cannot outlast your present sign-in, even if you renew that.":d}
        It is not shown again.
      </p>
      ${it(t)?g("warn","This works only on this computer","The command names this page's address. For other machines, open the console at one that they can reach."):d}`}body(){let{teams:e,me:t}=this.directory;return this.made?this.command(this.made):e.length>0?this.form(e):g("neutral","There is no team yet",s`A team is a record that has a policy. The operator sets one up with
      <code>deliberd agent invite ${t.kind==="human"?t.id:"NAME"} --lead --as ${t.operator}</code>.`)}render(){let e=()=>this.dispatchEvent(new CustomEvent("closed"));return $(this.person?"Invite a laptop":"Invite a developer",this.body(),s`<button class="small quiet" @click=${e}>Close</button>`)}};l([y({attribute:!1})],E.prototype,"directory",2),l([y({attribute:!1})],E.prototype,"person",2),l([v()],E.prototype,"name",2),l([v()],E.prototype,"chosenId",2),l([v()],E.prototype,"namesake",2),l([v()],E.prototype,"made",2),l([v()],E.prototype,"codingAgent",2),E=l([b("dd-invite")],E);async function he(n){let r=await Re(C("gate.agents",{owner:n}));return new Map(r?.agents?.map(e=>[e.id,e]))}function Qt(n,{policy:{domain:r,version:e}}){if(!r)return w("Its own policy file",n.teams.length>0?"warn":"neutral");let t=n.domains.find(o=>o.domain===r)?.version?.version,i=t===e?w("Current","good"):w(t?`Version ${t} is current`:"No such record now","warn");return s`<span>${M(r)}, version ${e}</span> ${i}`}function ue(n,r,e){return r?s`${Qt(n,r)} <span class="muted">reported ${we(r.last_ms)}</span>`:e?s`<span class="muted">Has not reported yet</span>`:void 0}function Pe({me:n,lead:r},e){return[e.id,e.owner,e.operator].includes(n.id)||r&&e.operator===n.operator}var qt=50;function De(n,r){if(!r.active)return w("Removed","bad");let{device:e=0,invitation:t=0,passkey:i=0}=r.key_counts??{},o=!r.jwk&&e===0;return[r.id===n.me.id?w("You","accent"):d,r.scopes?.includes("people")?w("Manages people","accent"):d,i>0?w("Passkey","good"):d,o?w(t>0?"Invited":"No key","warn"):d]}function Xt(n){let r=n.domains.flatMap(({domain:e,record:t,owners:i})=>n.seats(t?.rule,i).flat().map(o=>({id:o,domain:e})));return Map.groupBy(r,e=>e.id)}var Z=class extends q{constructor(){super(...arguments);this.search="";this.limit=qt;this.inviting=!1;this.page=new T(this,async()=>{let[e,t]=await Promise.all([O.fetch(),he()]);return{directory:e,reports:t,seats:Xt(e)}});this.live=new j(this,this.page.reload,Y,6e4)}isFound(e,t){return[t,...e.agentsOf(t.id)].flatMap(({id:o,name:a})=>[o,a??""]).some(o=>o.toLowerCase().includes(this.search.trim().toLowerCase()))}agent(e,t,i){return s`<div class="row tight">
      ${x(e,t.id)}${De(e,t)}
      ${ue(e,i,Pe(e,t))}
    </div>`}person({directory:e,reports:t,seats:i},o){let a=i.get(o.id)?.map(m=>m.domain)??[],c=e.grantsOf(o.id).filter(({pattern:m,authority:u})=>Number(u)>0&&!a.some(P=>B(m,P))),p=[...a.map(M),...c.map(m=>f(m.pattern))],h=o.operator===e.me.operator?d:s` · of ${f(o.operator)}`;return s`<li>
      <div>
        <div class="row tight"><strong>${x(e,o.id)}</strong>${De(e,o)}</div>
        <div class="muted">${p.length>0?s`Approves in ${kt(p)}`:"Approves nothing"}${h}</div>
      </div>
      <div>${e.agentsOf(o.id).map(m=>this.agent(e,m,t.get(m.id)))}</div>
    </li>`}list(e,t,i){let o=s`<div class="actions">
      <button @click=${()=>this.limit+=qt}>Show more</button>
      <span class="muted">${F(t.length-this.limit,"other")} not shown</span>
    </div>`,a=s`<ul class="roster" aria-label=${e}>${z(t.slice(0,this.limit),p=>p.id,i)}</ul>`,c=s`<p class="muted">${this.search?"Nobody matches.":"Nobody yet."}</p>`;return $(e,[t.length>0?a:c,t.length>this.limit?o:d],w(t.length))}lists(e){let{directory:t,reports:i}=e,o=u=>u.filter(P=>this.isFound(t,P)),a=o(t.agentsOf("")),c=o(t.active.filter(Q)),p=u=>s`<li><div class="row tight">${x(t,u.id)}${De(t,u)}</div></li>`,h=u=>s`<li>${this.agent(t,u,i.get(u.id))}</li>`,m=s`<dd-invite .directory=${t} @closed=${()=>this.inviting=!1}></dd-invite>`;return s`${t.lead?d:ce(t,t.me.operator)}
      ${this.inviting?m:d}
      <input type="search" aria-label="Search people and agents" placeholder="Search people and agents"
        @input=${u=>this.search=u.target.value} />
      ${this.list("People",o(t.people),u=>this.person(e,u))}
      ${a.length>0?this.list("Agents without an owner",a,h):d}
      ${c.length>0?this.list("Services",c,p):d}`}render(){let e=s`<a class="button" href="#/chat">Slack or Mattermost</a>
      <a class="button" href="#/approver">Add an approver</a>
      <button class="primary" ?disabled=${this.inviting} @click=${()=>this.inviting=!0}>
        ${se("plus")}Invite a developer
      </button>`;return s`${A("People","Who approves what, and which policy their agents use.",this.page.value?.directory.lead?e:void 0)}
      ${this.page.render(i=>this.lists(i))}`}};l([v()],Z.prototype,"search",2),l([v()],Z.prototype,"limit",2),l([v()],Z.prototype,"inviting",2),Z=l([b("dd-people")],Z);var Ge=n=>s`<code class="nowrap" title=${n}>${n.slice(0,8)}</code>`,Be=({name:n="",kid:r})=>s`“${f(n)}” ${Ge(r)}`;function Ve(n,r){let e=r.find(t=>t.kid===n.issuer);return n.recovered?s` with a recovery code${e?s` from ${Be(e)}`:d}`:e?s` from ${Be(e)}`:d}var Ye=(n,r)=>s`${Be(n)}, added on ${U(n.since_ms)}${Ve(n,r)}`;function It(n,r,e){if(r.length===0)return d;let t=s`This also signs ${f(n)} out of ${F(r.length,"other device")}`;return g("bad",t,s`
    <ul aria-label="Other devices that end">${r.map(i=>s`<li>${Ye(i,e)}</li>`)}</ul>
    Whatever came from a device ends with it, because a thief could have added it. If ${f(n)} still uses one of
    these, cancel, and have them revoke the lost device from there, under Devices. That keeps the one they use.`)}var Et=n=>g("warn",s`${f(n)} would have no device left`,s`They could approve nothing until they sign in again. Afterwards, send them a link from “New sign-in link”.`);var Nt=({id:n,kid:r},e)=>({id:n,kid:r,reason:"revoked in the console",invited:e});async function Zt(n,{id:r,kid:e},t){let i=e?await V(r):[],o=i.filter(c=>c.role==="device"),a=o.filter(c=>t.includes(c.kid));return{all:i,chosen:a.find(c=>c.kid===e),further:a.filter(c=>c.kid!==e),noneLeft:a.length>0&&a.length===o.length&&!n.get(r)?.jwk}}async function ei(n,r,e){let{id:t,kid:i}=r,o={id:t,kid:i,invited:e,signer:n.me.jwk.kid},a=await C("registry.dependents",o),c=a.dependents.filter(k=>k.kind==="agent").map(k=>k.id),p=({kind:k,principal:$e})=>(k==="device"||k==="key")&&![t,...c].includes($e),h=a.dependents.filter(k=>k.effect!=="kept"&&k.id!==i),m=[i??t,...h.map(k=>k.id)],[u,P]=await Promise.all([Zt(n,r,m),Ie("registry.revoke",Nt(r,e))]);return{invited:e,devices:u,dependents:h.filter(k=>!p(k)&&!u.further.some($e=>$e.kid===k.id)),guests:[...new Set(a.dependents.filter(p).map(k=>k.principal))],losses:P}}var ti={delegation:"MCP client",invitation:"unused link",spare:"spare key"},ee=class extends R{constructor(){super(...arguments);this.consequences=new T(this,()=>ei(this.directory,this.target,this.invited));this.settle=new qe(this)}willUpdate(){this.consequences.value&&this.settle.watch(this.consequences.value.invited??"default")}firstUpdated(){this.querySelector("section")?.focus()}close(){this.dispatchEvent(new CustomEvent("closed"))}async confirm(){await L("registry.revoke",Nt(this.target,this.invited)),this.close()}dependent({kind:e,id:t,name:i,principal:o,effect:a}){if(e==="agent")return s`<li>The agent ${x(this.directory,t)} is revoked.</li>`;if(e==="request")return s`<li>The waiting request “${f(i??"")}” of ${x(this.directory,o)} is withdrawn.</li>`;if(e==="standing")return s`<li>The standing approval of ${x(this.directory,o)} for ${f(i??"")} ends.</li>`;let c=o===this.target.id?d:s` of ${x(this.directory,o)}`,p=a==="paused"?"is paused":"stops working";return s`<li>The ${ti[e]??e} ${i?s`“${f(i)}”`:d}${c} ${p}.</li>`}loss({domain:e,dead:t=[],unmet:i,requesters:o,frozen:a}){let c=o?s`Requests of ${S(this.directory,o)} could no longer be approved. `:"Its rule could be met as before. ",h=[t.length>0?s`It pins ${S(this.directory,t)}, who could no longer sign there. `:d,t.length>0&&this.target.kid?"A new sign-in link or passkey does not bring a pin back: pin the new one under Rules. ":d,i?"Too few would be left to approve a request. ":c,a?"Too few would be left to change it. Change it first: afterwards that can take a reset, and 7 days.":"It could be changed as before."];return g(i||a?"bad":"warn",s`The record ${M(e)}`,h)}guests(e){let t=(this.invited??(this.target.kid?"revoke":"keep"))==="revoke",i=()=>{this.invited=t?"keep":"revoke",this.consequences.reload()},o=S(this.directory,e),a=t?s`Devices of ${o} stop working too`:s`Devices of ${o} keep working`;return g(t?"warn":"neutral",a,s`They were invited or registered by ${f(this.target.name)}.
      <label class="choice">
        <input type="checkbox" .checked=${t} @change=${i} />Somebody may have misused it: end those devices too
      </label>`)}itself({chosen:e,all:t}){let{id:i,kid:o}=this.target;return e?s`The device ${Ye(e,t)}, stops working.`:o?"This key stops working.":s`${f(i)} can sign nothing more, and the id is never free again.`}render(){let{id:e,kid:t,name:i}=this.target,o=this.consequences.value?.devices.further.length??0,a=!t&&this.directory.get(e)?.kind==="human"?"Remove":"Revoke",c=this.consequences.render(({dependents:h,devices:m,guests:u,losses:P})=>s`
      <ul aria-label="What ends">
        <li>${this.itself(m)}</li>
        ${h.map(k=>this.dependent(k))}
      </ul>
      ${It(e,m.further,m.all)}${m.noneLeft?Et(e):d}
      ${u.length>0?this.guests(u):d}${P.defects.map(k=>this.loss(k))}
      ${P.failure?g("warn","No preview",f(P.failure)):d}`),p=!this.busy&&this.settle.armed&&this.consequences.value?.invited===this.invited;return s`<section class="card removal" tabindex="-1" aria-label="${a} ${i}">
      <header><h2>${a} ${f(i)}?</h2><span class="muted">This cannot be undone.</span></header>
      <div class="card-body">${c}${this.failure()}
        <div class="actions">
          <button class="danger" ?disabled=${!p} @click=${()=>this.run(()=>this.confirm())}>
            Yes, ${a.toLowerCase()}${o>0?` ${o+1} devices`:d}
          </button>
          <button class="quiet" @click=${this.close}>Cancel</button>
        </div>
      </div>
    </section>`}};l([y({attribute:!1})],ee.prototype,"directory",2),l([y({attribute:!1})],ee.prototype,"target",2),l([v()],ee.prototype,"invited",2),ee=l([b("dd-removal")],ee);async function ii(n){let[r,e]=await Promise.all([O.fetch(),he()]),t=r.get(n);if(!t?.active)return{directory:r,reports:e,one:t,keys:[],passkeys:[]};let i=[n,...r.agentsOf(n).map(c=>c.id)],[o,a]=await Promise.all([Promise.all(i.map(V)),Ae(n)]);return{directory:r,reports:e,one:t,keys:o.flat(),passkeys:a}}var Ct=(n,r,e)=>s`<a class="button ${e}" href="#/activity?${new URLSearchParams({[n]:r}).toString()}"
    aria-label="Activity of ${r}">Activity</a>`,Le=(n,r,e)=>r.length>0?$(n,s`<ul class="roster" aria-label=${n}>${r}</ul>`):e?$(n,s`<p class="muted">${e}</p>`):d,J=class extends R{constructor(){super(...arguments);this.principal="";this.link="";this.inviting=!1;this.page=new T(this,()=>ii(this.principal));this.live=new j(this,this.page.reload,Y,6e4)}revokeButton(e,t){return e?s`<button class="small" aria-label="Revoke: ${H(t.name)}" @click=${()=>this.doomed=t}>
      Revoke
    </button>`:d}agent(e,t,i){let o=Pe(e,t),a=i?.missing?w(`${F(i.missing,"call")} missing`,"warn"):d;return s`<li>
      <div>
        <div class="row tight"><strong>${x(e,t.id)}</strong>${De(e,t)}</div>
        <div class="row tight">${ue(e,i,o)}${a}</div>
      </div>
      <div class="actions">
        ${o?Ct("actor",t.id,"small"):d}
        ${this.revokeButton(e.manages(t),{id:t.id,name:t.id})}
      </div>
    </li>`}key(e,t,i){let{id:o,kid:a,scope:c=[]}=t,p=t.name??(t.recovery?"Recovery code":`Link for ${o}`),h=a===this.page.value?.directory.me.jwk.kid;return s`<li>
      <div>
        <div class="row tight">
          <strong>${f(p)}</strong>${Ge(a)}${h?w("This device","accent"):d}
          ${t.recovered?w("Recovered","accent"):d}
          ${c.includes("people")?w("Manages people","accent"):d}
        </div>
        <div class="muted">
          Added ${we(t.since_ms)}${Ve(t,i)}
          ${t.expires_ms?s` · ${ne(t.expires_ms)}`:d}
          ${t.role==="device"&&t.origin?s`<br />Origin <code>${t.origin}</code>`:d}
        </div>
      </div>
      ${this.revokeButton(e&&!h,{id:o,kid:a,name:p})}
    </li>`}passkey(e,{kid:t,name:i="Passkey",since_ms:o}){return s`<li>
      <div><strong>${f(i)}</strong><div class="muted">Added ${we(o)}<br /><code>${t}</code></div></div>
      ${this.revokeButton(e,{id:this.principal,kid:t,name:i})}
    </li>`}keys({directory:e,keys:t,passkeys:i},o){let a=e.manages(o),c=m=>t.filter(u=>(u.recovery?"device":u.role)===m&&(u.id===o.id||m==="invitation")).map(u=>this.key(a,u,t)),p=s`<li><div>
      <strong>Key file</strong>
      <div class="muted">${o.origin?s`Origin <code>${o.origin}</code>`:"The primary key"}</div>
    </div></li>`,h=i.map(m=>this.passkey(a&&o.id!==e.me.id,m));return s`<div class="stack">
      ${Le("Devices",[...o.jwk?[p]:[],...c("device")],"None yet.")}
      ${Le("Passkeys",h,o.kind==="human"?"None yet.":void 0)}
      ${Le("Open invitations",c("invitation"))}${Le("MCP clients",c("delegation"))}
    </div>`}actions(e,t){if(t.kind!=="human")return;let i=Pe(e,t)?Ct("owner",t.id,""):d;if(!e.manages(t)||Q(t))return i;let o=async()=>{this.link=await _e(e.me,t.id)},a=()=>this.doomed={id:t.id,name:W(e,t.id)};return s`${i}
      <button @click=${()=>this.inviting=!0}>Invite a laptop</button>
      <button ?disabled=${this.busy} @click=${()=>this.run(o)}>New sign-in link</button>
      ${t.id===e.me.id?d:s`<button class="danger" @click=${a}>Remove…</button>`}`}removal(e,t){return et(t,s`<dd-removal .directory=${e} .target=${t} @closed=${()=>{this.doomed=void 0,this.page.reload()}}></dd-removal>`)}details(e,t){let{directory:i,reports:o}=e,c=(t.kind==="agent"?[t]:i.agentsOf(t.id)).map(h=>this.agent(i,h,o.get(h.id))),p=s`<dd-invite .directory=${i} .person=${t}
      @closed=${()=>this.inviting=!1}></dd-invite>`;return s`${this.failure()}${this.doomed?this.removal(i,this.doomed):d}
      ${this.link?$("Send this link",We(t.id,this.link)):d}
      ${this.inviting?p:d}
      <div class="columns">
        <div class="stack">
          ${Le(t.kind==="agent"?"Policy":"Agents",c,"None yet.")}
          <dd-grants .directory=${i} .principal=${t} @changed=${this.page.reload}></dd-grants>
        </div>
        ${this.keys(e,t)}
      </div>
      ${i.manages(t)||t.kind==="operator"?d:ce(i,t.operator)}`}view(e){let{directory:t,one:i}=e;if(!i)return[A("Not found"),Se("people","Nobody has this id",f(this.principal))];let o=i.owner?s`, owned by ${x(t,i.owner)}`:d,a=i.kind==="operator"?"An operator":s`${i.kind==="agent"?"An agent":"A person"} of ${f(i.operator)}${o}`,c=f(W(t,i.id));if(i.active&&Q(i)){let m=g("neutral","This is the single sign-on service, and no person",s`Revoking its key signs everybody out who uses it, until the operator runs <code>deliberd sso setup</code> again.`);return[A(c,s`A service of ${f(i.operator)}`,this.actions(t,i)),m,this.doomed?this.removal(t,this.doomed):d,this.keys(e,i)]}if(i.active)return[A(c,a,this.actions(t,i)),this.details(e,i)];let{at_ms:p=0,by:h=""}=i.revoked??{};return[A(c,a,this.actions(t,i)),g("neutral",s`Removed by ${x(t,h)} on ${U(p)}`,"What they signed before stays valid.")]}render(){return this.page.render(e=>this.view(e))}};l([y()],J.prototype,"principal",2),l([v()],J.prototype,"doomed",2),l([v()],J.prototype,"link",2),l([v()],J.prototype,"inviting",2),J=l([b("dd-person")],J);async function ri(n){let[{origins:r=[]},e=[]]=await Promise.all([C("registry.get",{id:n}),Ae(n)]);return[...r.map(({origin:t,keys:i,installed_by:o})=>({pin:t,passkey:!1,kids:i??[],description:`Key set up by ${o}`})),...e.map(({kid:t,name:i="unnamed"})=>({pin:t,passkey:!0,kids:[t],description:`Passkey \u201C${i}\u201D`}))]}async function ge(n){return new Map(await Promise.all([...new Set(n)].map(async r=>[r,await ri(r)])))}var fe=class{constructor(r,e){this.directory=r;this.pinnables=e}isActive(r){return!!this.directory.get(r)?.active}isLive({id:r,pin:e,passkey:t}){let i=this.pinnables.get(r)?.find(o=>o.pin===e&&o.passkey===t);return this.isActive(r)&&!!i?.kids.length}holds(r,e){return this.isActive(r)&&(!e||(this.directory.get(r)?.key_counts?.passkey??0)>0)}withoutPasskey(r,e){return(r?.passkey?this.directory.seats(r,e).flat():[]).filter(i=>this.isActive(i)&&this.directory.get(i)?.kind!=="agent"&&!this.holds(i,!0))}able(r,e){let[t,i]=[this.directory.seats(r,e),r?.passkey??!1];return D(r).map(({members:o},a)=>(t[a]??[]).filter(c=>o?this.isLive({id:c,pin:o[c]??"",passkey:i}):this.holds(c,i)))}};function si(n,{record:r,owners:e}){let t=I(n,e.length);if(be(t)===be(I(r,e.length)))return[];let i=D(t.rule).some(({need:o,members:a})=>a&&o===Object.keys(a).length);return[vt(n)&&"Those who can change this rule could replace it, and then approve without the others.",i&&"A change needs every member of a group. If one of them leaves or loses their keys, only a reset helps."]}function oi(n,r,e){let{record:t,owners:i}=r,o=yt(n,t);return[ke(e.withoutPasskey(n.rule,i),"approve"),ke(e.withoutPasskey(n.change,i),"agree to a change"),o.length>0&&xt(o),...si(n,r),t?.rule?.standing&&"A new version ends the standing approvals that were given under this one."].filter(a=>typeof a=="string")}function ni(n,r,e,t,i){let{id:o,kind:a}=n.me,c=D(e)[r.able(e,t).findIndex(p=>p.includes(o))];return a!=="operator"&&!!c&&(!c.members||!!e?.passkey||c.members[o]===i)}async function jt(n,r,e){let{record:t,owners:i,version:o}=r,{me:a}=n,c={...structuredClone(e),owners:i},p=t?.domain===c.domain?o?.version:void 0,h=[...G(c),...G(t)].map(N=>N.id),[m,u]=await Promise.all([Pt(c,t),ge([a.id,...h])]),P=new fe(n,u),{rule:k}=I(t,i.length),$e=u.get(a.id)?.find(N=>N.kids.includes(a.jwk.kid))?.pin,Qe=ni(n,P,k,i,$e),Xe=p&&!r.stale&&be(c)===be(t),Ze=[c.rule,c.change].flatMap(D).some(({members:N})=>N&&Object.keys(N).length===0),Kt=Xe||Ze?[]:wt(await Ie("registry.set_domain",{record:c,previous:p}));return{comparison:{record:c,previous:p,current:t,owners:i},obstacles:[Xe&&"Nothing has changed.",Ze&&"A group has no members.",...m.obstacles].filter(N=>typeof N=="string"),warnings:[...m.warnings,...Kt,...oi(c,r,P)],agrees:Qe,passkey:Qe&&!!k?.passkey,pin:D(k).flatMap(({members:N})=>N?.[a.id]??[])[0]}}async function _t({comparison:n,passkey:r,pin:e}){let[t,i]=["registry.set_domain",await Tt(n)];await(r?ut(t,i,e):L(t,i))}var ai=8,te=n=>n.target.value;function ye(n,r,e){e?n[r]=e:delete n[r]}var ze=n=>({need:1,holders:n.replace(/\.\*$/,"")}),ci=()=>g("warn","Name the people, so that only their own passkeys count","Otherwise an operator, a lead or single sign-on can add a passkey in anybody's name, and approve with it."),_=class extends q{constructor(){super(...arguments);this.guard=!1;this.pinnables=new Map}get memberLists(){return[...D(this.rule).map(e=>e.members),this.rule.emergency].filter(e=>!!e)}connectedCallback(){super.connectedCallback(),this.loadPins()}edit(e){return t=>{e(t),Object.keys(this.rule.emergency??{}).length===0&&delete this.rule.emergency,this.requestUpdate()}}choicesFor(e){return this.pinnables.get(e)?.filter(t=>t.passkey===!!this.rule.passkey)??[]}defaultPin(e){let t=G(this.domain.record).find(o=>o.id===e&&o.passkey===!!this.rule.passkey),i=this.choicesFor(e);return t?.pin??(i.length===1?i[0]?.pin:void 0)??""}async loadPins(){try{let e=await ge(this.memberLists.flatMap(t=>Object.keys(t)));[this.pinnables,this.error]=[new Map([...this.pinnables,...e]),void 0]}catch(e){this.error=e}for(let e of this.memberLists)for(let t of Object.keys(e))this.pinnables.has(t)&&(e[t]||=this.defaultPin(t))}requirePasskey(e){ye(this.rule,"passkey",e),e&&delete this.rule.standing;for(let t of this.memberLists)for(let i of Object.keys(t))t[i]="";this.loadPins()}key(e,t){let[i,o,a]=[this.choicesFor(t),e[t],this.rule.passkey?"passkey":"key"],c=i.find(u=>u.pin===o);if(c&&i.length===1)return s`<span class="muted">${oe(c.description)}</span>`;let p=this.pinnables.has(t),h=p?i.length>0?`Choose a ${a}`:`Has no ${a} yet`:"Loading\u2026",m=(u,P)=>s`<option value=${u} .selected=${Me(u===o)}>${P}</option>`;return s`<select required aria-label="The ${a} of ${W(this.directory,t)}"
      @change=${this.edit(u=>e[t]=te(u))}>
      ${c?d:m(o??"",o&&p?`A ${a} that no longer works`:h)}
      ${i.map(u=>m(u.pin,`${H(u.description)} (${u.pin.slice(0,6)}\u2026)`))}
    </select>`}member(e,t){return s`<li>
      <div><strong>${f(W(this.directory,t))}</strong> ${this.key(e,t)}</div>
      <button type="button" class="small" aria-label="Take out: ${t}" @click=${this.edit(()=>delete e[t])}>
        Take out
      </button>
    </li>`}members(e,t,i){let o=c=>{i({...t,[te(c)]:""}),c.target.value="",this.loadPins()},a=this.directory.active.filter(c=>!Object.hasOwn(t,c.id)&&!c.owner&&!Q(c)).toSorted((c,p)=>+(c.kind!=="human")-+(p.kind!=="human"));return s`<ul class="pins">${z(Object.keys(t),c=>c,c=>this.member(t,c))}</ul>
      <select aria-label=${e} @change=${this.edit(o)}>
        <option value="">${e}…</option>
        ${z(a,c=>c.id,({id:c})=>s`<option value=${c}>${W(this.directory,c)}</option>`)}
      </select>`}holders(e){let t=this.directory.candidates(e,this.domain.owners);return s`<p>Today that is ${t.length>0?S(this.directory,t):"nobody"}.</p>
      <details>
        <summary>Technical details</summary>
        <label>Count those who may approve in
          <input required maxlength="128" spellcheck="false" .value=${Me(e.holders??"")}
            @input=${this.edit(i=>e.holders=te(i).trim())} />
        </label>
      </details>`}switchKind(e,t){ye(e,"members",t==="members"?e.members??{}:void 0),ye(e,"holders",t==="members"?void 0:ze(this.domain.domain).holders)}group(e,t){let i=D(this.rule),o=s`<button type="button" @click=${this.edit(()=>i.splice(t,1))}>Remove the group</button>`;return s`<fieldset class="group stack tight">
      <legend>${i.length>1?`Group ${t+1}`:"People"}</legend>
      <div class="inline-form">
        <label class="narrow">Needed
          <input type="number" required min="1" max="64" .value=${String(e.need)}
            @input=${a=>e.need=Number(te(a))} />
        </label>
        <label>Out of
          <select @change=${this.edit(a=>this.switchKind(e,te(a)))}>
            <option value="members" .selected=${!!e.members}>named people</option>
            <option value="holders" .selected=${!e.members}>all who may approve</option>
          </select>
        </label>
        ${i.length>1?o:d}
      </div>
      ${e.members?this.members("Add a member",e.members,a=>e.members=a):this.holders(e)}
    </fieldset>`}tick(e,t=ft[e]){let i=o=>{let{checked:a}=o.target;e==="passkey"?this.requirePasskey(a):ye(this.rule,e,a)};return s`<label class="choice">
      <input type="checkbox" .checked=${Me(!!this.rule[e])} ?disabled=${e==="standing"&&!!this.rule.passkey}
        @change=${this.edit(i)} />${t}
    </label>`}decisionFields(){let{rule:e}=this,t=i=>ye(e,"owner",te(i));return s`${this.tick("reason")}${this.tick("veto")}${this.tick("standing")}
      <label>The agent's owner
        <select @change=${this.edit(t)}>
          ${Object.entries(gt).map(([i,o])=>s`<option value=${i} .selected=${i===(e.owner??"")}>${o}</option>`)}
        </select>
      </label>
      <fieldset class="stack tight">
        <legend>Who may allow a call alone, in an emergency</legend>
        ${this.members("Add somebody",e.emergency??{},i=>e.emergency=i)}
      </fieldset>`}operators(){let{rule:e}=this;return!e.operators&&this.directory.active.filter(t=>t.kind==="operator").length<2?d:s`<label>From how many different operators
      <input type="number" min="1" max="64" placeholder="any" .value=${String(e.operators??"")}
        @input=${t=>ye(e,"operators",Number(te(t)))} />
    </label>`}render(){let e=D(this.rule),t=s`<div class="actions">
      <button type="button" class="small" @click=${this.edit(()=>e.push({need:1,members:{}}))}>
        Add a group that must also ${this.guard?"agree":"approve"}
      </button>
    </div>`;return s`${this.error?ct(this.error,()=>{this.loadPins()}):d}
      ${z(e,i=>i,(i,o)=>this.group(i,o))}${e.length<ai?t:d}
      ${this.operators()}${this.tick("passkey",this.guard?"Every agreement needs a passkey":void 0)}
      ${this.rule.passkey&&e.every(i=>!i.members)?ci():d}
      ${this.guard?d:this.decisionFields()}`}};l([y({attribute:!1})],_.prototype,"directory",2),l([y({attribute:!1})],_.prototype,"domain",2),l([y({attribute:!1})],_.prototype,"rule",2),l([y({type:Boolean})],_.prototype,"guard",2),l([v()],_.prototype,"pinnables",2),l([v()],_.prototype,"error",2),_=l([b("dd-rule-form")],_);function di({domain:n,owners:r,record:e}){let t={...structuredClone(e),domain:n,owners:r};return e?.domain!==n&&delete t.policy,t}var ie=class extends R{constructor(){super(...arguments);this.settle=new qe(this)}willUpdate(){this.hasUpdated||([this.draft,this.base]=[di(this.domain),this.domain.version?.sha256]),this.settle.watch(this.proposal?"review":"edit")}close(){this.dispatchEvent(new CustomEvent("closed"))}async review(){let e=await Oe(this.domain.domain),t=await jt(this.directory,e,this.draft);e.version?.sha256!==this.base&&t.warnings.unshift("Somebody has changed the record since you began. Check that you do not undo that."),this.proposal=t,scrollTo(0,0)}async send(e){await _t(e),this.close()}firstRule(e){let{rule:t}=I(this.draft,this.domain.owners.length);return e==="change"&&t?{groups:structuredClone(D(t)),...t.passkey&&{passkey:!0}}:{groups:[e==="rule"?ze(this.domain.domain):{need:1,members:{}}]}}ruleCard(e,t,i,o){let a=this.draft[t],c=()=>{a?delete this.draft[t]:this.draft[t]=this.firstRule(t),this.requestUpdate()},p=a?s`<dd-rule-form .directory=${this.directory} .domain=${this.domain} .rule=${a} ?guard=${t==="change"}>
        </dd-rule-form>`:s`<p class="muted">${o}</p>`;return s`<div role="group" aria-label=${e}>${$(e,s`
      <label class="choice"><input type="checkbox" .checked=${!!a} @change=${c} />${i}</label>${p}`)}
    </div>`}setPolicy(e){let{value:t}=e.target;t.trim()?this.draft.policy=t:delete this.draft.policy}form(){let e=this.draft.policy??"";return s`<form class="stack" ?hidden=${!!this.proposal} @submit=${this.submits(()=>this.review())}>
      <div class="columns">
        ${this.ruleCard("Who approves","rule","A rule decides","Those whom the owners allow can approve.")}
        ${this.ruleCard("Who can change it","change","Name who must agree to a change","A majority of the owners, and the rule's groups if it names people.")}
      </div>
      ${$("The policy",s`<textarea class="mono" aria-label="The policy" rows=${e?20:3} spellcheck="false"
        placeholder="None" .value=${e} @input=${this.setPolicy}></textarea>`)}
      ${this.proposal?d:this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${this.busy}>Review the change</button>
        <button type="button" class="quiet" @click=${this.close}>Cancel</button>
      </div>
    </form>`}reviewCard(e){let{directory:t}=this,{comparison:i,obstacles:o,warnings:a,agrees:c}=e,{record:p,current:h}=i,m=i.owners??[],u=this.busy||o.length>0||!this.settle.armed;return $("Review the change",s`
      ${o.map(P=>g("bad","This cannot be proposed",f(P)))}
      ${a.length>0?g("warn","Before you propose",a.map(P=>s`<p>${oe(P)}</p>`)):d}
      ${Dt(i)}
      ${Ce(t,p)}
      <h3>Who must agree to this</h3>
      <p>
        ${ae(t,{record:h,owners:m})}
        ${c?"Your proposal counts as your agreement.":"Your proposal only asks them, and is no agreement."}
      </p>
      ${this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${u} @click=${()=>this.run(()=>this.send(e))}>Propose</button>
        <button @click=${()=>[this.proposal,this.error]=[void 0,void 0]}>Edit again</button>
      </div>`)}render(){return s`${this.form()}${this.proposal?this.reviewCard(this.proposal):d}`}};l([y({attribute:!1})],ie.prototype,"directory",2),l([y({attribute:!1})],ie.prototype,"domain",2),l([v()],ie.prototype,"proposal",2),ie=l([b("dd-record-editor")],ie);var re=class extends q{answer(){let{summary:r,change:e}=this,t={...r,...e},i={ask:"review",kind:"registry.set_domain",subject:r.sha256,title:"",body_schema:{},context:t};return s`<dd-answer .asks=${[i]}></dd-answer>`}operatorsHint(){let[r]=this.summary.awaits?.filter(e=>this.directory.get(e)?.kind==="operator")??[];return r?St(r):d}render(){let{directory:r,change:e}=this,{by:t,agreed:i,awaits:o=[],expires_ms:a}=this.summary;return $("A change waits for agreement",[at([["Proposed by",x(r,t)],["Agreed",i?.length?S(r,i):"Nobody yet"],["Still asked",S(r,o)]]),e?[Lt(e),Ce(r,e.record)]:d,this.operatorsHint(),this.answer()],s`<span class="muted">${ne(a)}</span>`)}};l([y({attribute:!1})],re.prototype,"directory",2),l([y({attribute:!1})],re.prototype,"summary",2),l([y({attribute:!1})],re.prototype,"change",2),re=l([b("dd-pending-change")],re);function Je({version:n,record:r,reset:e}){return[w(n?`Version ${n.version}`:"No record"),r?.policy?w("Policy","accent"):d,e?w("Will be reset","bad"):d]}function li(n,{domain:r,pending:e=[]}){let t=i=>n.domains.some(o=>o.domain===i);return e.filter(i=>i.domain===r||!t(i.domain)&&B(r,i.domain))}var Fe=class extends q{constructor(){super(...arguments);this.directory=new T(this,()=>O.fetch());this.live=new j(this,this.directory.reload,Y,6e4)}domain(e,t){let{record:i,owners:o}=t,a=[...Map.groupBy(li(e,t),c=>c.domain)].map(([c,p])=>s`<p class="toned warn">Waiting for agreement: ${F(p.length,"change")} of ${M(c)}.</p>`);return $(M(t.domain),s`
      <p>
        ${Ee(e,i?.rule,o)}
        ${i?.rule&&Ne(e,i.rule).map(c=>s` ${c}`)}
      </p>
      <p class="muted">${ae(e,t)}</p>${a}`,s`<div class="row tight">${Je(t)}</div>`)}open(e){e.preventDefault(),dt($t(K(new FormData(e.target),"domain")).slice(1))}view(e){if(e.domains.length===0)return s`<div class="card">${Se("rules","No rules yet",s`Grants alone decide, and
        <a href="#/people">People</a> shows them.
        An operator sets the first rule with <code>deliberd domain set</code>.`)}</div>`;let t=e.domains.toSorted((i,o)=>+!i.record-+!o.record);return s`${t.map(i=>this.domain(e,i))}
      <form class="inline-form" @submit=${this.open}>
        <label>Look up a domain, or give it a rule of its own
          <input name="domain" required maxlength="128" autocomplete="off" spellcheck="false" />
        </label>
        <button>Open</button>
      </form>`}render(){return s`${A("Rules","Who may approve what, and who can change that.")}
      ${this.directory.render(e=>this.view(e))}`}};Fe=l([b("dd-rules")],Fe);function pi({domain:n,pending:r=[]}){return Promise.all(r.filter(e=>e.domain===n).map(async e=>({summary:e,text:await Re(C("registry.domain_change",{change:e.sha256}))})))}async function mi(n){let[r,e,t]=await Promise.all([O.fetch(),Oe(n),he()]),i=e.record?.domain??e.claim,[o,a,{defects:c}]=await Promise.all([ge(G(e.record).map(h=>h.id)),pi(e),bt(i)]),p=c.find(h=>h.domain===i);return{directory:r,domain:e,reports:t,changes:a,defect:p,signers:new fe(r,o)}}function hi({directory:n,domain:{record:r,owners:e}}){let{me:t,lead:i}=n;return n.seats(I(r,e.length).rule,e).flat().includes(t.id)&&t.kind!=="operator"||i&&e.includes(t.operator)}function Wt({directory:n,domain:r,signers:e},t){let i=G({domain:r.domain,owners:[],rule:t}),o=n.seats(t,r.owners).flatMap((m,u)=>D(t)[u]?.holders?m:[]),a=e.able(t,r.owners).flat(),c=i.map(m=>s`<li><div>
    <div class="row tight">
      ${x(n,m.id)}${e.isLive(m)?d:w("Cannot sign","bad")}
    </div>
    <div class="muted">${m.passkey?"Passkey":"Origin"} <code>${m.pin}</code></div>
  </div></li>`),p=o.map(m=>s`<li>
    <div class="row tight">${x(n,m)}${a.includes(m)?d:w("No passkey","warn")}</div>
  </li>`),h=i.length>0?"Everybody, and their pinned keys":"Everybody";return s`<details><summary>${h}</summary><ul class="roster">${c}${p}</ul></details>`}function ui(n){let{directory:r,defect:e,signers:t,domain:{record:i,owners:o}}=n,a=i?.rule,c=ke(t.withoutPasskey(a,o),"approve");return $("Who approves",s`<p>${Ee(r,a,o)}</p>
    ${e?.unmet?g("bad","Too few can sign to meet this rule"):d}
    ${e?.requesters&&s`<p>Requests of ${S(r,e.requesters)} cannot be approved.</p>`}
    ${c&&s`<p>${oe(c)}</p>`}
    ${a&&s`<ul class="sentences">
        ${Ne(r,a).map(h=>s`<li>${h}</li>`)}
        ${i.readers==="members"?s`<li>${"Only the requester, its owner, the approvers and the operators may read a decision."}</li>`:d}
      </ul>${Wt(n,a)}`}`)}function fi(n){let{directory:r,defect:e,domain:t}=n,{rule:i,owners:o}=I(t.record,t.owners.length),a=t.owners.flatMap(c=>r.leadsOf(c)).map(c=>c.id);return $("Who can change it",s`<p>${ae(r,t)}</p>
    ${e?.unchecked?g("warn","This record has too many members and grants to be checked"):d}
    ${e?.frozen?g("bad","Too few can sign to change this record"):d}
    ${a.length>0?s`<p class="muted">${S(r,a)} can propose a change here.</p>`:d}
    ${o>0?s`<p class="muted">An operator agrees with <code>deliberd inbox</code>.</p>`:d}
    ${i&&Wt(n,i)}`)}function gi({directory:n,domain:{record:r,version:e},reports:t}){if(!r?.policy)return d;let i=[...t.values()].filter(m=>m.policy.domain===r.domain&&n.get(m.id)?.active),o=i.filter(m=>m.policy.version!==e?.version),a=o.map(m=>s`<li><div class="row tight">${x(n,m.id)}${ue(n,m,!0)}</div></li>`),p=`Of the agents that you can see, ${i.length-o.length} of ${i.length} last reported this version.`,h=o.length>0?s`<details><summary>${p}</summary><ul class="roster">${a}</ul></details>`:s`<p class="muted">${p}</p>`;return $("The policy",s`${i.length>0?h:d}<pre>${f(r.policy)}</pre>`)}function yi({directory:n,domain:{domain:r,record:e,reset:t,stale:i}}){return[e&&e.domain!==r?g("neutral",s`This domain has no record of its own, so ${M(e.domain)} applies`):d,t?g("warn",`On ${U(t.at_ms)}, a new claim removes this record`,s`${S(n,t.owners??[],"or")} can call that off.`):d,i?g("warn","An owner was replaced without its approval","Verifiers refuse approvals by holders until the record is set again."):d]}var ve=class extends q{constructor(){super(...arguments);this.domain="";this.editing=!1;this.page=new T(this,()=>mi(this.domain));this.live=new j(this,this.page.reload,Y,6e4)}close(){this.editing=!1,this.page.reload()}view(e){let{directory:t,domain:i,changes:o}=e;return this.editing?s`<dd-record-editor .directory=${t} .domain=${i} @closed=${this.close}></dd-record-editor>`:s`${yi(e)}
      ${z(o,a=>a.summary.sha256,({summary:a,text:c})=>s`
        <dd-pending-change .directory=${t} .summary=${a} .change=${c} @answered=${this.page.reload}>
        </dd-pending-change>`)}
      <div class="columns">${ui(e)}${fi(e)}</div>${gi(e)}`}render(){let e=this.page.value,t=s`<button class="primary" @click=${()=>this.editing=!0}>Propose a change</button>`,i=e&&s`${Je(e.domain)} Owned by ${S(e.directory,e.domain.owners)}`;return s`${A(f(this.domain),i,e&&!this.editing&&hi(e)?t:void 0)}
      ${this.page.render(o=>this.view(o))}`}};l([y()],ve.prototype,"domain",2),l([v()],ve.prototype,"editing",2),ve=l([b("dd-record")],ve);var Ue=(n,r)=>s`<a class="back" href=${n}>${se("back")}${r}</a>`,Gn=()=>s`<dd-people></dd-people>`,Vn=n=>s`${Ue("#/people","People")}<dd-person .principal=${n}></dd-person>`,Yn=n=>s`${Ue("#/people","People")}<dd-approver .query=${n}></dd-approver>`,zn=n=>s`${Ue("#/people","People")}<dd-chat .offer=${n}></dd-chat>`,Jn=()=>s`<dd-rules></dd-rules>`,Qn=n=>s`${Ue("#/rules","Rules")}<dd-record .domain=${n}></dd-record>`;export{Yn as approverPage,zn as chatPage,Gn as peoplePage,Vn as personPage,Qn as recordPage,Jn as rulesPage};
