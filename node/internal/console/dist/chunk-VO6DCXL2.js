import{A as z,B as Q,C as O,ea as vt,fa as Ee,ga as $t,ha as bt,ia as wt,ja as kt,ka as xt,la as Dt,r as P,s as B,t as q,u as K,v as Re,w as Oe,y as V,z as Me}from"./chunk-GSWC3NKA.js";import{a as ht}from"./chunk-3MPVPR22.js";import{d as Ae,g as Se}from"./chunk-JMXPNIAM.js";import{a as W,b as ut}from"./chunk-VSUKDPU3.js";import{c as ft,n as gt,o as yt,r as S}from"./chunk-ARSWYQUQ.js";import"./chunk-A6N7UU7I.js";import"./chunk-KKFROWWH.js";import{c as I}from"./chunk-CISMYP66.js";import{b as je}from"./chunk-CHLR3SY2.js";import"./chunk-MOB6DA4P.js";import"./chunk-KWDH32HF.js";import{a as A}from"./chunk-7LTOMD5K.js";import{D as Ue,W as ct,ca as L,d as it,ea as mt,p as st,q as Le,r as ot,u as nt,w as at}from"./chunk-V667GWF6.js";import{a as rt}from"./chunk-PUV56M67.js";import"./chunk-WPWUQL6C.js";import{a as Y}from"./chunk-VSZTZLZN.js";import"./chunk-V32FL5F2.js";import{k as qe}from"./chunk-6EMLPBHQ.js";import{c as N,d as dt,e as H,j as $e,k as ne}from"./chunk-66ZHKIMV.js";import{A as _,a as l,c as o,f as d,h as b,i as y,j as v,k as oe,n as f,o as C,q as R,r as $,u as w,v as lt,w as Te,y as g,z as pt}from"./chunk-RXPSTJXB.js";var Kt=s=>`#/people/${encodeURIComponent(s)}`;function U(s,i){let e=s.get(i)?.name;return e&&e!==i?`${C(e)} (${i})`:i}var x=(s,i)=>o`<a href=${Kt(i)}>${f(U(s,i))}</a>`,M=s=>o`<a href=${Re(s)}>${f(s)}</a>`,Ge=(s,i="and")=>s.map((e,t)=>o`${t===0?"":t===s.length-1?` ${i} `:", "}${e}`),Pt=8;function D(s,i,e="and"){let t=i.length>Pt?i.slice(0,Pt-2):i,r=t===i?[]:[N(i.length-t.length,"other")];return Ge([...t.map(n=>x(s,n)),...r],e)}function Ft(s,{need:i,holders:e},t){let r=D(s,t);return e?o`${i} of those who may approve in <code>${f(e)}</code>
      (now ${t.length>0?r:"nobody"})`:i===t.length?r:o`${i} of ${r}`}function Tt(s,i,e){let t=s.seats(i,e),r=P(i).map((a,c)=>Ft(s,a,t[c]??[])),n=(i.operators??0)>1?`, from ${i.operators} different operators`:"";return o`${r.map((a,c)=>o`${c>0?", and also ":""}${a}`)}${n}`}function be(s,i,e){if(!i)return o`There is no rule: the grants that ${D(s,e)} gave decide.`;let t=Tt(s,i,e);if(i.owner==="only")return o`Only the agent's owner approves, who must be ${t}.`;let r=i.owner==="never"?" The agent's owner does not count, nor do their other agents.":"";return o`A request needs the approval of ${t}.${r}`}function we(s,i){let e=Object.keys(i.emergency??{});return[i.passkey&&"Every yes needs a passkey.",i.reason&&"Every yes needs a reason.",i.veto?"One rejection ends a request.":"A rejection ends a request only if too few are left to approve it.",i.standing?"Approvers may allow similar calls for a while.":"There are no standing approvals.",e.length>0&&o`In an emergency, ${D(s,e,"or")} may allow a call alone.`].filter(Boolean)}function X(s,{record:i,owners:e}){let t=q(i,e.length),r=t.owners===e.length?o`the ${e.length>1?"operators":"operator"} ${D(s,e)}`:o`${t.owners} of the operators ${D(s,e)}`,n=t.rule&&Tt(s,t.rule,e);return o`A change needs the agreement of
    ${n}${t.rule?.passkey?", each with a passkey":""}${n&&t.owners>0?", and of ":""}${t.owners>0?r:d}.`}function Ie(s,i){let[{rule:e},t]=[i,i.owners??[]],r=[be(s,e,t),...e?we(s,e):[],X(s,{record:i,owners:t})];return o`<h3>Afterwards</h3><ul class="sentences">${r.map(n=>o`<li>${n}</li>`)}</ul>`}function Lt(s){return s==="*"?"in every domain":o`in <code>${f(s.replace(/\.\*$/,""))}</code>${s.endsWith("*")?" and below":""}`}function Ne({pattern:s,authority:i}){let e=Number(i);return e===0?o`May ask, but not approve, ${Lt(s)}`:o`May approve ${Lt(s)}${e<1?`, with authority ${i}`:""}`}var He=s=>g("neutral",`${s} need state-machine version 4`,o`An operator switches to it with <code>deliberd upgrade 4</code>.`);function ae(s,i){if(s.version<4)return He("Changes to people in the console");let e=s.leadsOf(i).map(c=>c.id),{id:t,operator:r}=s.me,n=`deliberd console --person ${t} --scope people --as ${i}`,a=o`It can also let this browser do so, with a link from <code>${n}</code>.`;return o`<p class="muted">
    ${e.length>0?o`To invite, change or remove somebody, ask ${D(s,e,"or")}.`:d}
    The operator ${f(i)} manages people on the command line. ${i===r?a:d}
  </p>`}var G=(s,i)=>(s.get(i)??"").trim();function de(s,i,e){let t=e?1:0;return L("registry.grant",{principal:s,pattern:i,authority:t,trust:t})}function Ut(s,i,{domain:e,record:t,owners:r}){let n=t?.rule,a=P(n)[s.seats(n,r).findIndex(u=>u.includes(i))],c={only:"their own agents' requests",never:"other people's requests","":"requests"}[n?.owner??""],p=a&&a.need>1?`, as one of ${a.need} approvers`:"",h=s.seats(q(t,r.length).rule,r).flat().includes(i),m=M(e);return[a&&o`Approves ${c} under ${m}${p}${n?.passkey?", with a passkey":""}`,Object.hasOwn(n?.emergency??{},i)&&o`May allow a call alone under ${m}, in an emergency`,h&&o`Has a say in changes of ${m}`].filter(Boolean)}var ce=class extends S{async add(i){await de(this.principal.id,G(i,"pattern"),G(i,"may")==="approve"),this.querySelector("form")?.reset(),this.dispatchEvent(new CustomEvent("changed"))}async takeBack({principal:i,pattern:e}){await L("registry.ungrant",{principal:i,pattern:e}),this.dispatchEvent(new CustomEvent("changed"))}row(i){let e=o`<button class="small" aria-label="Take back: ${C(i.pattern)}" ?disabled=${this.busy}
      @click=${()=>this.run(()=>this.takeBack(i))}>Take back</button>`;return o`<li><div>${Ne(i)}</div>${this.directory.manages(this.principal)?e:d}</li>`}form(){let i=this.directory.domains.flatMap(({domain:e,record:t})=>[e,...P(t?.rule).flatMap(r=>r.holders??[])]);return o`<form class="inline-form" @submit=${this.submits(e=>this.add(e))}>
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
      <p class="muted"><code>team.*</code> covers <code>team</code> and all below it. The most specific grant applies.</p>`}render(){let{directory:i,principal:e}=this,t=i.domains.flatMap(n=>Ut(i,e.id,n)),r=i.grantsOf(e.id);return $("What they may approve",o`
      ${t.length>0?o`<ul class="sentences">${t.map(n=>o`<li>${n}.</li>`)}</ul>`:d}
      <h3>Grants</h3>
      ${r.length>0?o`<ul class="roster" aria-label="Grants">${r.map(n=>this.row(n))}</ul>`:o`<p class="muted">None.</p>`}
      ${this.failure()}${i.manages(e)?this.form():d}`)}};l([y({attribute:!1})],ce.prototype,"directory",2),l([y({attribute:!1})],ce.prototype,"principal",2),ce=l([b("dd-grants")],ce);var Z=class extends _{constructor(){super(...arguments);this.label="";this.value="";this.copied=""}select(){this.querySelector("textarea")?.select()}async copy(){this.select(),this.copied=await navigator.clipboard.writeText(this.value).then(()=>this.value,()=>"")}render(){return o`<label>${this.label}
        <textarea class="mono" readonly rows="4" .value=${this.value} @focus=${this.select}></textarea>
      </label>
      <div class="actions">
        <button class="primary" aria-live="polite" @click=${this.copy}>
          ${this.copied===this.value?"Copied":"Copy"}
        </button>
      </div>`}};l([y()],Z.prototype,"label",2),l([y()],Z.prototype,"value",2),l([v()],Z.prototype,"copied",2),Z=l([b("dd-copy")],Z);async function Ce(s,i){let{path:e}=await yt(s,i);return await Le()+e}var _e=(s,i)=>o`
  <dd-copy label="Sign-in link for ${s}" .value=${i}></dd-copy>
  <p class="muted">
    It works once, for 15 minutes${ct()?.expires?" or until your sign-in ends":""}.
    Until then, anyone who has it can act as ${f(s)}.
    Unless it is for yourself, its browser gets a new origin, which no rule pins yet.
  </p>`;var le=class extends S{constructor(){super(...arguments);this.query=new URLSearchParams;this.directory=new A(this,()=>O.fetch());this.registered=""}get person(){return this.query.get("person")??""}get domain(){return this.person&&(/^tools\.[\w.-]+$/.exec(this.query.get("domains")??"")?.[0]??"")}async add({me:e},t){let[r,n]=[G(t,"id"),G(t,"pattern")];this.registered!==r&&await L("registry.register",{id:r,kind:"human"}),this.registered=r,n&&await de(r,n,!0),this.link={id:r,url:await Ce(e,r)}}newPerson(e){return o`<form class="stack" @submit=${this.submits(t=>this.add(e,t))}>
      <label>Id of a new person
        <input name="id" value=${this.person} required maxlength="128" autocomplete="off" spellcheck="false" />
      </label>
      <label>Domains in which they approve
        <input name="pattern" value=${this.domain} maxlength="128" placeholder="tools.*"
          autocomplete="off" spellcheck="false" />
      </label>
      <div class="actions"><button class="primary" ?disabled=${this.busy}>Add a person</button></div>
    </form>`}knownPerson(e,{id:t}){let{domain:r}=this,n=e.grantsOf(t),a=r&&!n.some(h=>B(h.pattern,r)),c=async()=>{await de(t,r,!0),this.directory.reload()},p=n.length>0?n.map(h=>o`<div>${Ne(h)}.</div>`):"They have no grants.";return o`${g(a?"warn":"accent",o`${x(e,t)} is registered`,p)}
      ${a?o`<div class="actions">
        <button ?disabled=${this.busy} @click=${()=>this.run(c)}>Let ${f(t)} approve alone in ${r}</button>
      </div>`:d}`}view(e){if(!e.lead){let r=this.person?"On a local node, open the link in the browser that signed in first.":void 0;return[g("warn","This browser cannot add people",r),ae(e,e.me.operator)]}if(this.link)return $("Send this link",_e(this.link.id,this.link.url));let t=e.people.find(r=>r.id===this.person&&e.manages(r));return $("The person",[t?this.knownPerson(e,t):this.newPerson(e),this.failure()])}render(){let e=this.person?"Continue only if you have asked for this yourself. A person can approve calls.":"Somebody who approves in a browser, and runs no agent.";return o`${R("Add an approver",e)}${this.directory.render(t=>this.view(t))}`}};l([y({attribute:!1})],le.prototype,"query",2),l([v()],le.prototype,"link",2),le=l([b("dd-approver")],le);var Gt={private_address:"The nodes send only to public https addresses, unless the operator lists others in webhook_networks.",unreachable:"The nodes cannot reach this address.",timeout:"The chat server does not respond in time.",tls:"The nodes do not trust the chat server's certificate.",key_ended:"It has paused after a sign-out or a revocation."},Ht=o`<code class="nowrap">deliberd webhook slack URL --team</code>`,Bt=s=>`${URL.canParse(s)?new URL(s).host:""}/\u2026${s.slice(-4)}`;function Vt(s){let i=s.leadsOf(s.me.operator).map(e=>e.id);return g("neutral","Only a lead's browser can connect a channel",o`
    ${i.length>0?o`Ask ${D(s,i,"or")}.`:d} The operator does it with ${Ht}.`)}var pe=class extends S{constructor(){super(...arguments);this.offer=new URLSearchParams;this.directory=new A(this,()=>O.fetch());this.channels=new A(this,async()=>(await ht({query:I})).filter(e=>e.team));this.live=new W(this,this.channels.reload,e=>e.type.startsWith("webhook."),2e3)}async connect(e){let[t,r]=[e.get("url"),e.has("commands")?"commands":"changes"],n=await L("webhook.add_slack",{url:t,team:r,console:await Le()});this.offer=new URLSearchParams,this.querySelector("form")?.reset(),history.replaceState(null,"","#/chat"),await this.sendTest(n.result)}async sendTest({webhook:e}){this.test=(await L("webhook.test",{webhook:e})).result}delivery({webhook:e,problem:t,last:r}){if(t){let n=Gt[t]??"The chat server refuses them. Check that its incoming webhook still exists.";return g("warn","Messages do not arrive",o`${n} <code>${f(t)}</code>`)}return this.test?.webhook!==e?d:r>this.test.after?g("good","The test message has arrived"):g("neutral","Sending a test message\u2026")}row(e){let t=(n,a)=>o`<button class="small" ?disabled=${this.busy} @click=${()=>this.run(a)}>${n}</button>`,r=n=>async()=>{await L(n,{webhook:e.webhook})};return o`<li>${oe("bell")}
      <div>
        <div class="row"><strong>${f(Bt(e.url))}</strong>${e.paused?w("Paused","warn"):d}</div>
        <div class="muted">Messages ${e.team==="commands"?"name":"leave out"} the command.</div>
      </div>
      <div class="actions">
        ${e.paused?t("Resume",r("webhook.resume")):t("Send a test",()=>this.sendTest(e))}
        ${t("Disconnect",r("webhook.remove"))}
      </div>
    </li>`}connected(e){return $("Connected channel",o`<ul class="key-list">${this.row(e)}</ul>${this.delivery(e)}`)}form(e){if(e.version<ut.teamChannels)return g("neutral","A team's channel needs state-machine version 5",o`An operator switches to it with <code>deliberd upgrade 5</code>.`);if(!e.lead)return Vt(e);let t=this.offer.get("url")??"",r=g("warn","Connect only if you have created this webhook yourself",o`A link has filled in <code>${f(t)}</code>. Whoever owns that address will read your team's requests.`);return $("Connect a channel",o`<form class="stack" @submit=${this.submits(n=>this.connect(n))}>
      ${t?r:o`<p>Create an incoming webhook in Slack or Mattermost, and paste its URL.</p>`}
      <label>Webhook URL
        <input name="url" type="url" class="mono" required pattern="https?://.+" autocomplete="off" value=${t} />
      </label>
      <label class="choice">
        <input name="commands" type="checkbox" ?checked=${this.offer.get("team")==="commands"} />Messages may name the command
      </label>
      <p class="muted">Everybody in the channel, and the chat's provider, sees each request's project, its change and who answers,
        and any vote or debate that is not restricted. A command can contain a secret. To choose again, connect the same URL.</p>
      <div class="actions"><button class="primary" ?disabled=${this.busy}>Connect</button></div>
    </form>`)}render(){return o`${R("Slack or Mattermost","A channel hears when a request needs a colleague. Answers are still signed here.")}
      ${this.failure()}
      ${this.channels.render(e=>e.map(t=>this.connected(t)))}
      ${this.directory.render(e=>this.form(e))}`}};l([y({attribute:!1})],pe.prototype,"offer",2),l([v()],pe.prototype,"test",2),pe=l([b("dd-chat")],pe);var zt=7*864e5,We=s=>s.normalize("NFKD").replace(/\p{M}/gu,"").toLowerCase().match(/[a-z0-9._@]+/g)?.join("-").slice(0,100)??"",ke=s=>!!s.jwk||!!s.key_counts?.device;function Be(s,i){for(let e=1;;e++){let t=e===1?`${i}-laptop`:`${i}-laptop-${e}`,r=s.get(t);if(!r||r.active&&r.owner===i&&!ke(r))return t}}function St(s,i){let e=s.get(i);if(!e||e.kind==="human"&&s.manages(e))return e;let t=e.kind==="human"?`a person of ${e.operator}`:`an ${e.kind}`,r=e.active?`${i} is the id of ${t}`:`${i} has been removed, and ids are never freed`;throw new it("already_exists",r,"choose another id")}async function Yt(s,i,{person:e,name:t,laptop:r}){let n=[{id:e,kind:"human",name:t&&t!==e?t:void 0},{id:r,kind:"agent",owner:e}];for(let a of n)s.get(a.id)||await L("registry.register",a),s.grantsOf(a.id).some(p=>B(p.pattern,i.claim))||await de(a.id,i.claim,a.kind==="human")}async function Jt(s,i){let e=(await V(i)).filter(({role:t,recovery:r,kid:n,origin:a,issuer:c})=>t==="invitation"&&!r&&(a===n||c===s.jwk.kid));for(let{kid:t}of e)await L("registry.revoke",{id:i,kid:t,reason:"replaced by a new invitation"})}async function At(s,i,e=[]){let{token:t,body:r}=await gt(s,i,e),{result:n}=await L("registry.invite",{...r,life_ms:zt});return{token:t,key:n}}async function Rt(s,i,e){let{me:t}=s;await Yt(s,i,e);for(let u of[e.laptop,e.person])await Jt(t,u);let r=await At(t,e.laptop),n=e.browser&&await At(t,e.person,e.browser),[a="",...c]=await ot(),p=a.replace(/^http:\/\/127\.0\.0\.1\b/,"http://localhost"),h=[p!==a&&await ft()?p:a,...c],m={cluster:t.cluster,nodes:h,policy:i.domain,agent:r.token,person:n?.token};return{text:`ddj1.${at(nt(JSON.stringify(m)))}`,address:h[0]??"",expires:r.key.expires_ms}}var Qt={"claude-code":"Claude Code",codex:"Codex",gemini:"Gemini CLI"},Ot=s=>s.target.value.trim(),j=class extends S{constructor(){super(...arguments);this.name="";this.chosenId="";this.codingAgent="claude-code";this.begun="";this.leads=new A(this,async()=>{let e=this.known?.id;return{id:e,people:!!e&&(await V(e)).some(t=>t.scope?.includes("people"))}})}firstUpdated(){this.querySelector(".card-body :is(input, button)")?.focus()}get known(){return this.person??this.namesake}get personId(){return this.person?.id??(this.chosenId||We(this.name))}async submit(e,t){let[r,n]=[await O.fetch(),this.personId],a=St(r,n);if(a&&!this.person&&![this.begun,this.namesake?.id].includes(n)){this.namesake=a,this.leads.reload();return}this.begun=n;let p=!a||!ke(a)||e.has("browser")?e.has("lead")?["people"]:[]:void 0,h={person:n,name:this.name,laptop:Be(r,n),browser:p};this.made={...h,...await Rt(r,t,h)}}nameFields(){let e=t=>r=>[this[t],this.namesake]=[Ot(r),void 0];return o`<div class="inline-form">
      <label>Name <input required maxlength="128" autocomplete="off" @input=${e("name")} /></label>
      <label>Id
        <input maxlength="100" pattern="[\\w.:@\\/\\-]+" title="Letters from a to z, digits, and . _ : @ / -"
          ?required=${!We(this.name)} placeholder=${We(this.name)} autocomplete="off" spellcheck="false"
          @input=${e("chosenId")} />
      </label>
    </div>`}existing(e){let t=ke(e),r=o`${x(this.directory,e.id)} is already here${t?"":", and has not signed in"}`;return o`${this.person?d:g("warn",r,"If you mean somebody else, give another id. Whoever gets this invitation acts for that person.")}
      <p>The invitation adds the agent <code>${Be(this.directory,e.id)}</code>,
        and replaces the unused ones.</p>
      ${t?o`<label class="choice">
          <input type="checkbox" name="browser" />Also sign in a browser there. Rules that pin this person will not accept it.
        </label>`:d}`}form(e){let{known:t}=this,r=t&&this.leads.value?.id===t.id?this.leads.value:void 0,n=this.submits(async h=>{let m=e.find(u=>u.domain===G(h,"team"))??e[0];m&&await this.submit(h,m)}),a=o`<label>Team
      <select name="team">${e.map(({domain:h})=>o`<option value=${h}>${C(h)}</option>`)}</select>
    </label>`,c=this.directory.me.expires?", until your sign-in ends":"",p=o`<label class="choice">
      <input type="checkbox" name="lead" .checked=${r?.people??!1} />
      ${t&&ke(t)?"That browser":"They"} may also manage people${c}
    </label>`;return o`<form class="stack" @submit=${n}>
      ${this.person?d:this.nameFields()}${e.length>1?a:d}
      ${t?this.existing(t):d}${t?this.leads.render(()=>p):p}${this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${this.busy||t&&!r}>
          ${this.namesake?"Invite the same person":"Make the invitation"}
        </button>
      </div>
    </form>`}command({text:e,address:t,expires:r,person:n,laptop:a,browser:c}){return o`<p>
        Send this to ${f(U(this.directory,n))}, over a private channel.
        It enrols the agent <code>${a}</code>,
        installs the team's policy${c?", and signs their browser in":""}.
      </p>
      <label>Their coding agent
        <select @change=${h=>this.codingAgent=Ot(h)}>
          ${Object.entries(Qt).map(([h,m])=>o`<option value=${h}>${m}</option>`)}
        </select>
      </label>
      <dd-copy label="Command to send" .value=${`deliberd hook install ${this.codingAgent} --join ${e}`}></dd-copy>
      <p class="muted">
        It works once, for whoever has it${r?o`, until ${H(r)} (${ne(r)})`:d}.
        ${this.directory.me.expires?"It cannot outlast your present sign-in, even if you renew that.":d}
        It is not shown again.
      </p>
      ${st(t)?g("warn","This works only on this computer","The command names this page's address. For other machines, open the console at one that they can reach."):d}`}body(){let{teams:e,me:t}=this.directory;return this.made?this.command(this.made):e.length>0?this.form(e):g("neutral","There is no team yet",o`A team is a record that has a policy. The operator sets one up with
      <code>deliberd agent invite ${t.kind==="human"?t.id:"NAME"} --lead --as ${t.operator}</code>.`)}render(){let e=()=>this.dispatchEvent(new CustomEvent("closed"));return $(this.person?"Invite a laptop":"Invite a developer",this.body(),o`<button class="small quiet" @click=${e}>Close</button>`)}};l([y({attribute:!1})],j.prototype,"directory",2),l([y({attribute:!1})],j.prototype,"person",2),l([v()],j.prototype,"name",2),l([v()],j.prototype,"chosenId",2),l([v()],j.prototype,"namesake",2),l([v()],j.prototype,"made",2),l([v()],j.prototype,"codingAgent",2),j=l([b("dd-invite")],j);async function me(s){let i=await Me(I("gate.agents",{owner:s}));return new Map(i?.agents?.map(e=>[e.id,e]))}function Xt(s,{policy:{domain:i,version:e}}){if(!i)return w("Its own policy file",s.teams.length>0?"warn":"neutral");let t=s.domains.find(n=>n.domain===i)?.version?.version,r=t===e?w("Current","good"):w(t?`Version ${t} is current`:"No such record now","warn");return o`<span>${M(i)}, version ${e}</span> ${r}`}function he(s,i,e){return i?o`${Xt(s,i)} <span class="muted">reported ${$e(i.last_ms)}</span>`:e?o`<span class="muted">Has not reported yet</span>`:void 0}function xe({me:s,lead:i},e){return[e.id,e.owner,e.operator].includes(s.id)||i&&e.operator===s.operator}var Mt=50;function De(s,i){if(!i.active)return w("Removed","bad");let{device:e=0,invitation:t=0,passkey:r=0}=i.key_counts??{},n=s.version>=4&&!i.jwk&&e===0;return[i.id===s.me.id?w("You","accent"):d,i.scopes?.includes("people")?w("Manages people","accent"):d,r>0?w("Passkey","good"):d,n?w(t>0?"Invited":"No key","warn"):d]}function Zt(s){let i=s.domains.flatMap(({domain:e,record:t,owners:r})=>s.seats(t?.rule,r).flat().map(n=>({id:n,domain:e})));return Map.groupBy(i,e=>e.id)}var ee=class extends _{constructor(){super(...arguments);this.search="";this.limit=Mt;this.inviting=!1;this.page=new A(this,async()=>{let[e,t]=await Promise.all([O.fetch(),me()]);return{directory:e,reports:t,seats:Zt(e)}});this.live=new W(this,this.page.reload,z,6e4)}isFound(e,t){return[t,...e.agentsOf(t.id)].flatMap(({id:n,name:a})=>[n,a??""]).some(n=>n.toLowerCase().includes(this.search.trim().toLowerCase()))}agent(e,t,r){return o`<div class="row tight">
      ${x(e,t.id)}${De(e,t)}
      ${he(e,r,xe(e,t)&&e.version>=4)}
    </div>`}person({directory:e,reports:t,seats:r},n){let a=r.get(n.id)?.map(m=>m.domain)??[],c=e.grantsOf(n.id).filter(({pattern:m,authority:u})=>Number(u)>0&&!a.some(T=>B(m,T))),p=[...a.map(M),...c.map(m=>f(m.pattern))],h=n.operator===e.me.operator?d:o` · of ${f(n.operator)}`;return o`<li>
      <div>
        <div class="row tight"><strong>${x(e,n.id)}</strong>${De(e,n)}</div>
        <div class="muted">${p.length>0?o`Approves in ${Ge(p)}`:"Approves nothing"}${h}</div>
      </div>
      <div>${e.agentsOf(n.id).map(m=>this.agent(e,m,t.get(m.id)))}</div>
    </li>`}list(e,t,r){let n=o`<div class="actions">
      <button @click=${()=>this.limit+=Mt}>Show more</button>
      <span class="muted">${N(t.length-this.limit,"other")} not shown</span>
    </div>`,a=o`<ul class="roster" aria-label=${e}>${Y(t.slice(0,this.limit),p=>p.id,r)}</ul>`,c=o`<p class="muted">${this.search?"Nobody matches.":"Nobody yet."}</p>`;return $(e,[t.length>0?a:c,t.length>this.limit?n:d],w(t.length))}lists(e){let{directory:t,reports:r}=e,n=u=>u.filter(T=>this.isFound(t,T)),a=n(t.agentsOf("")),c=n(t.active.filter(Q)),p=u=>o`<li><div class="row tight">${x(t,u.id)}${De(t,u)}</div></li>`,h=u=>o`<li>${this.agent(t,u,r.get(u.id))}</li>`,m=o`<dd-invite .directory=${t} @closed=${()=>this.inviting=!1}></dd-invite>`;return o`${t.lead?d:ae(t,t.me.operator)}
      ${this.inviting?m:d}
      <input type="search" aria-label="Search people and agents" placeholder="Search people and agents"
        @input=${u=>this.search=u.target.value} />
      ${this.list("People",n(t.people),u=>this.person(e,u))}
      ${a.length>0?this.list("Agents without an owner",a,h):d}
      ${c.length>0?this.list("Services",c,p):d}`}render(){let e=o`<a class="button" href="#/chat">Slack or Mattermost</a>
      <a class="button" href="#/approver">Add an approver</a>
      <button class="primary" ?disabled=${this.inviting} @click=${()=>this.inviting=!0}>
        ${oe("plus")}Invite a developer
      </button>`;return o`${R("People","Who approves what, and which policy their agents use.",this.page.value?.directory.lead?e:void 0)}
      ${this.page.render(r=>this.lists(r))}`}};l([v()],ee.prototype,"search",2),l([v()],ee.prototype,"limit",2),l([v()],ee.prototype,"inviting",2),ee=l([b("dd-people")],ee);var ze=s=>o`<code class="nowrap" title=${s}>${s.slice(0,8)}</code>`,Ve=({name:s="",kid:i})=>o`“${f(s)}” ${ze(i)}`;function Ye(s,i){let e=i.find(t=>t.kid===s.issuer);return s.recovered?o` with a recovery code${e?o` from ${Ve(e)}`:d}`:e?o` from ${Ve(e)}`:d}var Je=(s,i)=>o`${Ve(s)}, added on ${H(s.since_ms)}${Ye(s,i)}`;function qt(s,i,e){if(i.length===0)return d;let t=o`This also signs ${f(s)} out of ${N(i.length,"other device")}`;return g("bad",t,o`
    <ul aria-label="Other devices that end">${i.map(r=>o`<li>${Je(r,e)}</li>`)}</ul>
    Whatever came from a device ends with it, because a thief could have added it. If ${f(s)} still uses one of
    these, cancel, and have them revoke the lost device from there, under Devices. That keeps the one they use.`)}var jt=s=>g("warn",o`${f(s)} would have no device left`,o`They could approve nothing until they sign in again. Afterwards, send them a link from “New sign-in link”.`);var Et=({id:s,kid:i},e)=>({id:s,kid:i,reason:"revoked in the console",invited:e});async function er(s,{id:i,kid:e},t){let r=e?await V(i):[],n=r.filter(c=>c.role==="device"),a=n.filter(c=>t.includes(c.kid));return{all:r,chosen:a.find(c=>c.kid===e),further:a.filter(c=>c.kid!==e),noneLeft:a.length>0&&a.length===n.length&&!s.get(i)?.jwk}}async function tr(s,i,e){let{id:t,kid:r}=i,n={id:t,kid:r,invited:e,signer:s.me.jwk.kid},a=await I("registry.dependents",n),c=a.dependents.filter(k=>k.kind==="agent").map(k=>k.id),p=({kind:k,principal:ve})=>(k==="device"||k==="key")&&![t,...c].includes(ve),h=a.dependents.filter(k=>k.effect!=="kept"&&k.id!==r),m=[r??t,...h.map(k=>k.id)],[u,T]=await Promise.all([er(s,i,m),Ee("registry.revoke",Et(i,e))]);return{invited:e,devices:u,dependents:h.filter(k=>!p(k)&&!u.further.some(ve=>ve.kid===k.id)),guests:[...new Set(a.dependents.filter(p).map(k=>k.principal))],losses:T}}var rr={delegation:"MCP client",invitation:"unused link",spare:"spare key"},te=class extends S{constructor(){super(...arguments);this.consequences=new A(this,()=>tr(this.directory,this.target,this.invited));this.settle=new je(this)}willUpdate(){this.consequences.value&&this.settle.watch(this.consequences.value.invited??"default")}firstUpdated(){this.querySelector("section")?.focus()}close(){this.dispatchEvent(new CustomEvent("closed"))}async confirm(){await L("registry.revoke",Et(this.target,this.invited)),this.close()}dependent({kind:e,id:t,name:r,principal:n,effect:a}){if(e==="agent")return o`<li>The agent ${x(this.directory,t)} is revoked.</li>`;if(e==="request")return o`<li>The waiting request “${f(r??"")}” of ${x(this.directory,n)} is withdrawn.</li>`;if(e==="standing")return o`<li>The standing approval of ${x(this.directory,n)} for ${f(r??"")} ends.</li>`;let c=n===this.target.id?d:o` of ${x(this.directory,n)}`,p=a==="paused"?"is paused":"stops working";return o`<li>The ${rr[e]??e} ${r?o`“${f(r)}”`:d}${c} ${p}.</li>`}loss({domain:e,dead:t=[],unmet:r,requesters:n,frozen:a}){let c=n?o`Requests of ${D(this.directory,n)} could no longer be approved. `:"Its rule could be met as before. ",h=[t.length>0?o`It pins ${D(this.directory,t)}, who could no longer sign there. `:d,t.length>0&&this.target.kid?"A new sign-in link or passkey does not bring a pin back: pin the new one under Rules. ":d,r?"Too few would be left to approve a request. ":c,a?"Too few would be left to change it. Change it first: afterwards that can take a reset, and 7 days.":"It could be changed as before."];return g(r||a?"bad":"warn",o`The record ${M(e)}`,h)}guests(e){let t=(this.invited??(this.target.kid?"revoke":"keep"))==="revoke",r=()=>{this.invited=t?"keep":"revoke",this.consequences.reload()},n=D(this.directory,e),a=t?o`Devices of ${n} stop working too`:o`Devices of ${n} keep working`;return g(t?"warn":"neutral",a,o`They were invited or registered by ${f(this.target.name)}.
      <label class="choice">
        <input type="checkbox" .checked=${t} @change=${r} />Somebody may have misused it: end those devices too
      </label>`)}itself({chosen:e,all:t}){let{id:r,kid:n}=this.target;return e?o`The device ${Je(e,t)}, stops working.`:n?"This key stops working.":o`${f(r)} can sign nothing more, and the id is never free again.`}render(){let{id:e,kid:t,name:r}=this.target,n=this.consequences.value?.devices.further.length??0,a=!t&&this.directory.get(e)?.kind==="human"?"Remove":"Revoke",c=this.consequences.render(({dependents:h,devices:m,guests:u,losses:T})=>o`
      <ul aria-label="What ends">
        <li>${this.itself(m)}</li>
        ${h.map(k=>this.dependent(k))}
      </ul>
      ${qt(e,m.further,m.all)}${m.noneLeft?jt(e):d}
      ${u.length>0?this.guests(u):d}${T.defects.map(k=>this.loss(k))}
      ${T.failure?g("warn","No preview",f(T.failure)):d}`),p=!this.busy&&this.settle.armed&&this.consequences.value?.invited===this.invited;return o`<section class="card removal" tabindex="-1" aria-label="${a} ${r}">
      <header><h2>${a} ${f(r)}?</h2><span class="muted">This cannot be undone.</span></header>
      <div class="card-body">${c}${this.failure()}
        <div class="actions">
          <button class="danger" ?disabled=${!p} @click=${()=>this.run(()=>this.confirm())}>
            Yes, ${a.toLowerCase()}${n>0?` ${n+1} devices`:d}
          </button>
          <button class="quiet" @click=${this.close}>Cancel</button>
        </div>
      </div>
    </section>`}};l([y({attribute:!1})],te.prototype,"directory",2),l([y({attribute:!1})],te.prototype,"target",2),l([v()],te.prototype,"invited",2),te=l([b("dd-removal")],te);async function ir(s){let[i,e]=await Promise.all([O.fetch(),me()]),t=i.get(s);if(!t?.active)return{directory:i,reports:e,one:t,keys:[],passkeys:[]};let r=[s,...i.agentsOf(s).map(c=>c.id)],[n,a=[]]=await Promise.all([Promise.all(r.map(V)),Ae(s)]);return{directory:i,reports:e,one:t,keys:n.flat(),passkeys:a}}var It=(s,i,e)=>o`<a class="button ${e}" href="#/activity?${new URLSearchParams({[s]:i}).toString()}"
    aria-label="Activity of ${i}">Activity</a>`,Pe=(s,i,e)=>i.length>0?$(s,o`<ul class="roster" aria-label=${s}>${i}</ul>`):e?$(s,o`<p class="muted">${e}</p>`):d,J=class extends S{constructor(){super(...arguments);this.principal="";this.link="";this.inviting=!1;this.page=new A(this,()=>ir(this.principal));this.live=new W(this,this.page.reload,z,6e4)}revokeButton(e,t){return e?o`<button class="small" aria-label="Revoke: ${C(t.name)}" @click=${()=>this.doomed=t}>
      Revoke
    </button>`:d}agent(e,t,r){let n=xe(e,t)&&e.version>=4,a=r?.missing?w(`${N(r.missing,"call")} missing`,"warn"):d;return o`<li>
      <div>
        <div class="row tight"><strong>${x(e,t.id)}</strong>${De(e,t)}</div>
        <div class="row tight">${he(e,r,n)}${a}</div>
      </div>
      <div class="actions">
        ${n?It("actor",t.id,"small"):d}
        ${this.revokeButton(e.manages(t),{id:t.id,name:t.id})}
      </div>
    </li>`}key(e,t,r){let{id:n,kid:a,scope:c=[]}=t,p=t.name??(t.recovery?"Recovery code":`Link for ${n}`),h=a===this.page.value?.directory.me.jwk.kid;return o`<li>
      <div>
        <div class="row tight">
          <strong>${f(p)}</strong>${ze(a)}${h?w("This device","accent"):d}
          ${t.recovered?w("Recovered","accent"):d}
          ${c.includes("people")?w("Manages people","accent"):d}
        </div>
        <div class="muted">
          Added ${$e(t.since_ms)}${Ye(t,r)}
          ${t.expires_ms?o` · ${ne(t.expires_ms)}`:d}
          ${t.role==="device"&&t.origin?o`<br />Origin <code>${t.origin}</code>`:d}
        </div>
      </div>
      ${this.revokeButton(e&&!h,{id:n,kid:a,name:p})}
    </li>`}passkey(e,{kid:t,name:r="Passkey",since_ms:n}){return o`<li>
      <div><strong>${f(r)}</strong><div class="muted">Added ${$e(n)}<br /><code>${t}</code></div></div>
      ${this.revokeButton(e,{id:this.principal,kid:t,name:r})}
    </li>`}keys({directory:e,keys:t,passkeys:r},n){let a=e.manages(n),c=m=>t.filter(u=>(u.recovery?"device":u.role)===m&&(u.id===n.id||m==="invitation")).map(u=>this.key(a,u,t)),p=o`<li><div>
      <strong>Key file</strong>
      <div class="muted">${n.origin?o`Origin <code>${n.origin}</code>`:"The primary key"}</div>
    </div></li>`,h=r.map(m=>this.passkey(a&&n.id!==e.me.id,m));return o`<div class="stack">
      ${Pe("Devices",[...n.jwk?[p]:[],...c("device")],"None yet.")}
      ${Pe("Passkeys",h,n.kind==="human"?"None yet.":void 0)}
      ${Pe("Open invitations",c("invitation"))}${Pe("MCP clients",c("delegation"))}
    </div>`}actions(e,t){if(t.kind!=="human")return;let r=xe(e,t)&&e.version>=4?It("owner",t.id,""):d;if(!e.manages(t)||Q(t))return r;let n=async()=>{this.link=await Ce(e.me,t.id)},a=()=>this.doomed={id:t.id,name:U(e,t.id)};return o`${r}
      <button @click=${()=>this.inviting=!0}>Invite a laptop</button>
      <button ?disabled=${this.busy} @click=${()=>this.run(n)}>New sign-in link</button>
      ${t.id===e.me.id?d:o`<button class="danger" @click=${a}>Remove…</button>`}`}removal(e,t){return rt(t,o`<dd-removal .directory=${e} .target=${t} @closed=${()=>{this.doomed=void 0,this.page.reload()}}></dd-removal>`)}details(e,t){let{directory:r,reports:n}=e,c=(t.kind==="agent"?[t]:r.agentsOf(t.id)).map(h=>this.agent(r,h,n.get(h.id))),p=o`<dd-invite .directory=${r} .person=${t}
      @closed=${()=>this.inviting=!1}></dd-invite>`;return o`${this.failure()}${this.doomed?this.removal(r,this.doomed):d}
      ${this.link?$("Send this link",_e(t.id,this.link)):d}
      ${this.inviting?p:d}
      <div class="columns">
        <div class="stack">
          ${Pe(t.kind==="agent"?"Policy":"Agents",c,"None yet.")}
          <dd-grants .directory=${r} .principal=${t} @changed=${this.page.reload}></dd-grants>
        </div>
        ${this.keys(e,t)}
      </div>
      ${r.manages(t)||t.kind==="operator"?d:ae(r,t.operator)}`}view(e){let{directory:t,one:r}=e;if(!r)return[R("Not found"),Te("people","Nobody has this id",f(this.principal))];let n=r.owner?o`, owned by ${x(t,r.owner)}`:d,a=r.kind==="operator"?"An operator":o`${r.kind==="agent"?"An agent":"A person"} of ${f(r.operator)}${n}`,c=f(U(t,r.id));if(r.active&&Q(r)){let m=g("neutral","This is the single sign-on service, and no person",o`Revoking its key signs everybody out who uses it, until the operator runs <code>deliberd sso setup</code> again.`);return[R(c,o`A service of ${f(r.operator)}`,this.actions(t,r)),m,this.doomed?this.removal(t,this.doomed):d,this.keys(e,r)]}if(r.active)return[R(c,a,this.actions(t,r)),this.details(e,r)];let{at_ms:p=0,by:h=""}=r.revoked??{};return[R(c,a,this.actions(t,r)),g("neutral",o`Removed by ${x(t,h)} on ${H(p)}`,"What they signed before stays valid.")]}render(){return this.page.render(e=>this.view(e))}};l([y()],J.prototype,"principal",2),l([v()],J.prototype,"doomed",2),l([v()],J.prototype,"link",2),l([v()],J.prototype,"inviting",2),J=l([b("dd-person")],J);async function sr(s){let[{origins:i=[]},e=[]]=await Promise.all([I("registry.get",{id:s}),Ae(s)]);return[...i.map(({origin:t,keys:r,installed_by:n})=>({pin:t,passkey:!1,kids:r??[],description:`installed by ${n}`})),...e.map(({kid:t,name:r="passkey"})=>({pin:t,passkey:!0,kids:[t],description:r}))]}async function fe(s){return new Map(await Promise.all([...new Set(s)].map(async i=>[i,await sr(i)])))}var ue=class{constructor(i,e){this.directory=i;this.pinnables=e}isActive(i){return!!this.directory.get(i)?.active}isLive({id:i,pin:e,passkey:t}){let r=this.pinnables.get(i)?.find(n=>n.pin===e&&n.passkey===t);return this.isActive(i)&&!!r?.kids.length}holds(i,e){return this.isActive(i)&&(!e||(this.directory.get(i)?.key_counts?.passkey??0)>0)}able(i,e){let[t,r]=[this.directory.seats(i,e),i?.passkey??!1];return P(i).map(({members:n},a)=>(t[a]??[]).filter(c=>n?this.isLive({id:c,pin:n[c]??"",passkey:r}):this.holds(c,r)))}};function or(s,i){let e=(t,r)=>P(t).reduce((n,a)=>n+(r&&a.holders?0:a.need),0);return[!0,!1].some(t=>e(s,t)<e(i,t))||(s.operators??1)<(i.operators??1)||!!i.passkey&&!s.passkey}function nr(s,{record:i,owners:e}){let t=K(i).map(({id:a,pin:c})=>`${a} ${c}`),r=new Set(K(s).filter(({id:a,pin:c})=>!t.includes(`${a} ${c}`)).map(a=>a.id)),n=P(q(s,e.length).rule).some(({need:a,members:c})=>c&&a===Object.keys(c).length);return[r.size>0&&`The pins of ${dt([...r])} are new. Ask each whether it is the key that they made.`,s.rule&&s.change&&or(s.change,s.rule)&&"A change asks for less than the rule does. Those who can change it could replace the rule, and approve alone.",n&&"A change needs every member of a group. If one of them leaves or loses their keys, only a reset helps.",i?.rule?.standing&&"A new version ends the standing approvals that were given under this one."].filter(a=>typeof a=="string")}function ar(s,i,e,t,r){let{id:n,kind:a}=s.me,c=P(e)[i.able(e,t).findIndex(p=>p.includes(n))];return a!=="operator"&&!!c&&(!c.members||!!e?.passkey||c.members[n]===r)}async function Nt(s,i,e){let{record:t,owners:r,version:n}=i,{me:a}=s,c={...structuredClone(e),owners:r},p=t?.domain===c.domain?n?.version:void 0,h=[...K(c),...K(t)].map(E=>E.id),[m,u]=await Promise.all([bt(c,t),fe([a.id,...h])]),T=new ue(s,u),{rule:k}=q(t,r.length),ve=u.get(a.id)?.find(E=>E.kids.includes(a.jwk.kid))?.pin,Ze=ar(s,T,k,r,ve),et=p&&!i.stale&&Ue(c)===Ue(t),tt=[c.rule,c.change].flatMap(P).some(({members:E})=>E&&Object.keys(E).length===0),Wt=et||tt?[]:$t(await Ee("registry.set_domain",{record:c,previous:p}));return{comparison:{record:c,previous:p,current:t,owners:r},obstacles:[et&&"Nothing has changed.",tt&&"A group has no members.",...m.obstacles].filter(E=>typeof E=="string"),warnings:[...m.warnings,...nr(c,i),...Wt],agrees:Ze,passkey:Ze&&!!k?.passkey,pin:P(k).flatMap(({members:E})=>E?.[a.id]??[])[0]}}async function Ct({comparison:s,passkey:i,pin:e}){let[t,r]=["registry.set_domain",await xt(s)];await(i?Se(t,r,e):L(t,r))}var cr=8,re=s=>s.target.value;function ge(s,i,e){e?s[i]=e:delete s[i]}var Qe=s=>({need:1,holders:s.replace(/\.\*$/,"")}),dr=()=>g("warn","This rule pins nobody's passkey","An operator, a lead's device or single sign-on can give holders passkeys of its own. Name members to pin theirs."),F=class extends _{constructor(){super(...arguments);this.guard=!1;this.pinnables=new Map}get memberLists(){return[...P(this.rule).map(e=>e.members),this.rule.emergency].filter(e=>!!e)}connectedCallback(){super.connectedCallback(),this.loadPins()}edit(e){return t=>{e(t),Object.keys(this.rule.emergency??{}).length===0&&delete this.rule.emergency,this.requestUpdate()}}choicesFor(e){return this.pinnables.get(e)?.filter(t=>t.passkey===!!this.rule.passkey)??[]}defaultPin(e){let t=K(this.domain.record).find(n=>n.id===e&&n.passkey===!!this.rule.passkey),r=this.choicesFor(e);return t?.pin??(r.length===1?r[0]?.pin:void 0)??""}async loadPins(){try{let e=await fe(this.memberLists.flatMap(t=>Object.keys(t)));[this.pinnables,this.error]=[new Map([...this.pinnables,...e]),void 0]}catch(e){this.error=e}for(let e of this.memberLists)for(let t of Object.keys(e))this.pinnables.has(t)&&(e[t]||=this.defaultPin(t))}requirePasskey(e){ge(this.rule,"passkey",e),e&&delete this.rule.standing;for(let t of this.memberLists)for(let r of Object.keys(t))t[r]="";this.loadPins()}member(e,t){let[r,n,a]=[this.choicesFor(t),e[t],this.rule.passkey?"passkey":"key"],c=this.pinnables.has(t),p=c&&n&&!r.some(u=>u.pin===n),h=c?r.length>0?`Choose a ${a}`:`Has no ${a} yet`:"Loading\u2026",m=(u,T)=>o`<option value=${u} .selected=${qe(u===n)}>${T}</option>`;return o`<li>
      <label>
        <span>Pinned ${a} of ${f(U(this.directory,t))}</span>
        <select class="mono" required @change=${this.edit(u=>e[t]=re(u))}>
          ${n&&c?d:m(n??"",h)}${p?m(n,`${n} (cannot sign)`):d}
          ${r.map(u=>m(u.pin,`${u.pin} (${C(u.description)})`))}
        </select>
      </label>
      <button type="button" aria-label="Take out: ${t}" @click=${this.edit(()=>delete e[t])}>Take out</button>
    </li>`}members(e,t,r){let n=c=>{r({...t,[re(c)]:""}),c.target.value="",this.loadPins()},a=this.directory.active.filter(c=>!Object.hasOwn(t,c.id)&&!c.owner&&!Q(c)).toSorted((c,p)=>+(c.kind!=="human")-+(p.kind!=="human"));return o`<ul class="pins">${Y(Object.keys(t),c=>c,c=>this.member(t,c))}</ul>
      <select aria-label=${e} @change=${this.edit(n)}>
        <option value="">${e}…</option>
        ${Y(a,c=>c.id,({id:c})=>o`<option value=${c}>${U(this.directory,c)}</option>`)}
      </select>`}holders(e){let t=this.directory.candidates(e,this.domain.owners);return o`<label>Domain of the grant
        <input required maxlength="128" spellcheck="false" .value=${qe(e.holders??"")}
          @input=${this.edit(r=>e.holders=re(r).trim())} />
      </label>
      <p class="muted">Now: ${t.length>0?D(this.directory,t):"nobody"}.</p>`}switchKind(e,t){ge(e,"members",t==="members"?e.members??{}:void 0),ge(e,"holders",t==="members"?void 0:Qe(this.domain.domain).holders)}group(e,t){let r=P(this.rule),n=o`<button type="button" @click=${this.edit(()=>r.splice(t,1))}>Remove the group</button>`;return o`<fieldset class="group stack tight">
      <legend>Group ${t+1}</legend>
      <div class="inline-form">
        <label class="narrow">Needed
          <input type="number" required min="1" max="64" .value=${String(e.need)}
            @input=${a=>e.need=Number(re(a))} />
        </label>
        <label>Out of
          <select @change=${this.edit(a=>this.switchKind(e,re(a)))}>
            <option value="members" .selected=${!!e.members}>named people</option>
            <option value="holders" .selected=${!e.members}>all who have a grant</option>
          </select>
        </label>
        ${r.length>1?n:d}
      </div>
      ${e.members?this.members("Add a member",e.members,a=>e.members=a):this.holders(e)}
    </fieldset>`}tick(e,t){let r=n=>{let{checked:a}=n.target;t==="passkey"?this.requirePasskey(a):ge(this.rule,t,a)};return o`<label class="choice">
      <input type="checkbox" .checked=${qe(!!this.rule[t])} ?disabled=${t==="standing"&&!!this.rule.passkey}
        @change=${this.edit(r)} />${e}
    </label>`}decisionFields(){let{rule:e}=this,t={"":"counts like anybody else",never:"never counts",only:"alone counts"},r=n=>ge(e,"owner",re(n));return o`${this.tick("Every yes needs a reason","reason")}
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
      </fieldset>`}operators(){let{rule:e}=this;return!e.operators&&this.directory.active.filter(t=>t.kind==="operator").length<2?d:o`<label>From how many different operators
      <input type="number" min="1" max="64" placeholder="any" .value=${String(e.operators??"")}
        @input=${t=>ge(e,"operators",Number(re(t)))} />
    </label>`}render(){let e=P(this.rule),t=o`<div class="actions">
      <button type="button" class="small" @click=${this.edit(()=>e.push({need:1,members:{}}))}>
        Add a group that must also ${this.guard?"agree":"approve"}
      </button>
    </div>`;return o`${this.error?pt(this.error,()=>{this.loadPins()}):d}
      ${Y(e,r=>r,(r,n)=>this.group(r,n))}${e.length<cr?t:d}
      ${this.operators()}${this.tick(`Every ${this.guard?"agreement":"yes"} needs a passkey`,"passkey")}
      ${this.rule.passkey&&e.every(r=>!r.members)?dr():d}
      ${this.guard?d:this.decisionFields()}`}};l([y({attribute:!1})],F.prototype,"directory",2),l([y({attribute:!1})],F.prototype,"domain",2),l([y({attribute:!1})],F.prototype,"rule",2),l([y({type:Boolean})],F.prototype,"guard",2),l([v()],F.prototype,"pinnables",2),l([v()],F.prototype,"error",2),F=l([b("dd-rule-form")],F);function lr({domain:s,owners:i,record:e}){let t={...structuredClone(e),domain:s,owners:i};return e?.domain!==s&&delete t.policy,t}var ie=class extends S{constructor(){super(...arguments);this.settle=new je(this)}willUpdate(){this.hasUpdated||([this.draft,this.base]=[lr(this.domain),this.domain.version?.sha256]),this.settle.watch(this.proposal?"review":"edit")}close(){this.dispatchEvent(new CustomEvent("closed"))}async review(){let e=await Oe(this.domain.domain),t=await Nt(this.directory,e,this.draft);e.version?.sha256!==this.base&&t.warnings.unshift("Somebody has changed the record since you began. Check that you do not undo that."),this.proposal=t,scrollTo(0,0)}async send(e){await Ct(e),this.close()}firstRule(e){let{rule:t}=q(this.draft,this.domain.owners.length);return e==="change"&&t?{groups:structuredClone(P(t)),...t.passkey&&{passkey:!0}}:{groups:[e==="rule"?Qe(this.domain.domain):{need:1,members:{}}]}}ruleCard(e,t,r,n){let a=this.draft[t],c=()=>{a?delete this.draft[t]:this.draft[t]=this.firstRule(t),this.requestUpdate()},p=a?o`<dd-rule-form .directory=${this.directory} .domain=${this.domain} .rule=${a} ?guard=${t==="change"}>
        </dd-rule-form>`:o`<p class="muted">${n}</p>`;return o`<div role="group" aria-label=${e}>${$(e,o`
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
    </form>`}reviewCard(e){let{directory:t}=this,{comparison:r,obstacles:n,warnings:a,agrees:c}=e,{record:p,current:h}=r,m=r.owners??[],u=this.busy||n.length>0||!this.settle.armed;return $("Review the change",o`
      ${n.map(T=>g("bad","This cannot be proposed",f(T)))}
      ${wt(r)}
      ${Ie(t,p)}
      ${a.length>0?g("warn","Before you propose",a.map(T=>o`<p>${f(T)}</p>`)):d}
      <h3>Until then</h3>
      <p>
        ${X(t,{record:h,owners:m})}
        ${c?"Your proposal counts as your agreement.":"Your proposal only asks them, and is no agreement."}
      </p>
      ${this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${u} @click=${()=>this.run(()=>this.send(e))}>Propose</button>
        <button @click=${()=>[this.proposal,this.error]=[void 0,void 0]}>Edit again</button>
      </div>`)}render(){return o`${this.form()}${this.proposal?this.reviewCard(this.proposal):d}`}};l([y({attribute:!1})],ie.prototype,"directory",2),l([y({attribute:!1})],ie.prototype,"domain",2),l([v()],ie.prototype,"proposal",2),ie=l([b("dd-record-editor")],ie);var se=class extends S{async withdraw(){let[i,e]=[{change:this.summary.sha256},this.summary.passkeys?.[this.directory.me.id]];await(e?Se("registry.withdraw_domain",i,e):L("registry.withdraw_domain",i)),this.dispatchEvent(new CustomEvent("answered",{bubbles:!0}))}answer(){let{me:i}=this.directory,{sha256:e,by:t,agreed:r,awaits:n}=this.summary,a={ask:"review",kind:"registry.set_domain",subject:e,title:"",body_schema:{},context:{...this.change}},c=this.change&&n?.includes(i.id)&&i.kind!=="operator",p=o`<div class="actions">
      <button ?disabled=${this.busy} @click=${()=>this.run(()=>this.withdraw())}>
        ${t===i.id?"Withdraw":"Take back my agreement"}
      </button>
    </div>`;return o`${c?o`<dd-answer .asks=${[a]}></dd-answer>`:d}
      ${t===i.id||r?.includes(i.id)?p:d}`}operatorsHint(){let[i]=this.summary.awaits?.filter(e=>this.directory.get(e)?.kind==="operator")??[];return i?Dt(i):d}render(){let{directory:i,change:e}=this,{by:t,agreed:r,awaits:n=[],expires_ms:a}=this.summary;return $("A change waits for agreement",[lt([["Proposed by",x(i,t)],["Agreed",r?.length?D(i,r):"Nobody yet"],["Still asked",D(i,n)]]),e?[kt(e),Ie(i,e.record)]:d,this.operatorsHint(),this.failure(),this.answer()],o`<span class="muted">${ne(a)}</span>`)}};l([y({attribute:!1})],se.prototype,"directory",2),l([y({attribute:!1})],se.prototype,"summary",2),l([y({attribute:!1})],se.prototype,"change",2),se=l([b("dd-pending-change")],se);function Xe({version:s,record:i,reset:e}){return[w(s?`Version ${s.version}`:"No record"),i?.policy?w("Policy","accent"):d,e?w("Will be reset","bad"):d]}function pr(s,{domain:i,pending:e=[]}){let t=r=>s.domains.some(n=>n.domain===r);return e.filter(r=>r.domain===i||!t(r.domain)&&B(i,r.domain))}var Ke=class extends _{constructor(){super(...arguments);this.directory=new A(this,()=>O.fetch());this.live=new W(this,this.directory.reload,z,6e4)}domain(e,t){let{record:r,owners:n}=t,a=[...Map.groupBy(pr(e,t),c=>c.domain)].map(([c,p])=>o`<p class="toned warn">Waiting for agreement: ${N(p.length,"change")} of ${M(c)}.</p>`);return $(M(t.domain),o`
      <p>
        ${be(e,r?.rule,n)}
        ${r?.rule&&we(e,r.rule).map(c=>o` ${c}`)}
      </p>
      <p class="muted">${X(e,t)}</p>${a}`,o`<div class="row tight">${Xe(t)}</div>`)}open(e){e.preventDefault(),mt(Re(G(new FormData(e.target),"domain")).slice(1))}view(e){if(e.version<4)return He("Rules");if(e.domains.length===0)return o`<div class="card">${Te("rules","No rules yet",o`Grants alone decide, and
        <a href="#/people">People</a> shows them.
        An operator sets the first rule with <code>deliberd domain set</code>.`)}</div>`;let t=e.domains.toSorted((r,n)=>+!r.record-+!n.record);return o`${t.map(r=>this.domain(e,r))}
      <form class="inline-form" @submit=${this.open}>
        <label>Look up a domain, or give it a rule of its own
          <input name="domain" required maxlength="128" autocomplete="off" spellcheck="false" />
        </label>
        <button>Open</button>
      </form>`}render(){return o`${R("Rules","Who may approve what, and who can change that.")}
      ${this.directory.render(e=>this.view(e))}`}};Ke=l([b("dd-rules")],Ke);function mr({domain:s,pending:i=[]}){return Promise.all(i.filter(e=>e.domain===s).map(async e=>({summary:e,text:await Me(I("registry.domain_change",{change:e.sha256}))})))}async function hr(s){let[i,e,t]=await Promise.all([O.fetch(),Oe(s),me()]),r=e.record?.domain??e.claim,[n,a,{defects:c}]=await Promise.all([fe(K(e.record).map(h=>h.id)),mr(e),vt(r)]),p=c.find(h=>h.domain===r);return{directory:i,domain:e,reports:t,changes:a,defect:p,signers:new ue(i,n)}}function ur({directory:s,domain:{record:i,owners:e}}){let{me:t,lead:r}=s;return s.seats(q(i,e.length).rule,e).flat().includes(t.id)&&t.kind!=="operator"||r&&e.includes(t.operator)}function _t({directory:s,domain:i,signers:e},t){let r=K({domain:i.domain,owners:[],rule:t}),n=s.seats(t,i.owners).flatMap((m,u)=>P(t)[u]?.holders?m:[]),a=e.able(t,i.owners).flat(),c=r.map(m=>o`<li><div>
    <div class="row tight">
      ${x(s,m.id)}${e.isLive(m)?d:w("Cannot sign","bad")}
    </div>
    <div class="muted">${m.passkey?"Passkey":"Origin"} <code>${m.pin}</code></div>
  </div></li>`),p=n.map(m=>o`<li>
    <div class="row tight">${x(s,m)}${a.includes(m)?d:w("No passkey","warn")}</div>
  </li>`),h=r.length>0?"Everybody, and their pinned keys":"Everybody";return o`<details><summary>${h}</summary><ul class="roster">${c}${p}</ul></details>`}function fr(s){let{directory:i,defect:e,domain:{record:t,owners:r}}=s,n=t?.rule;return $("Who approves",o`<p>${be(i,n,r)}</p>
    ${e?.unmet?g("bad","Too few can sign to meet this rule"):d}
    ${e?.requesters&&o`<p>Requests of ${D(i,e.requesters)} cannot be approved.</p>`}
    ${n&&o`<ul class="sentences">
        ${we(i,n).map(c=>o`<li>${c}</li>`)}
        ${t.readers==="members"?o`<li>${"Only the requester, its owner, the approvers and the operators may read a decision."}</li>`:d}
      </ul>${_t(s,n)}`}`)}function gr(s){let{directory:i,defect:e,domain:t}=s,{rule:r,owners:n}=q(t.record,t.owners.length),a=t.owners.flatMap(c=>i.leadsOf(c)).map(c=>c.id);return $("Who can change it",o`<p>${X(i,t)}</p>
    ${e?.unchecked?g("warn","This record has too many members and grants to be checked"):d}
    ${e?.frozen?g("bad","Too few can sign to change this record"):d}
    ${a.length>0?o`<p class="muted">${D(i,a)} can propose a change here.</p>`:d}
    ${n>0?o`<p class="muted">An operator agrees with <code>deliberd inbox</code>.</p>`:d}
    ${r&&_t(s,r)}`)}function yr({directory:s,domain:{record:i,version:e},reports:t}){if(!i?.policy)return d;let r=[...t.values()].filter(m=>m.policy.domain===i.domain&&s.get(m.id)?.active),n=r.filter(m=>m.policy.version!==e?.version),a=n.map(m=>o`<li><div class="row tight">${x(s,m.id)}${he(s,m,!0)}</div></li>`),p=`Of the agents that you can see, ${r.length-n.length} of ${r.length} last reported this version.`,h=n.length>0?o`<details><summary>${p}</summary><ul class="roster">${a}</ul></details>`:o`<p class="muted">${p}</p>`;return $("The policy",o`${r.length>0?h:d}<pre>${f(i.policy)}</pre>`)}function vr({directory:s,domain:{domain:i,record:e,reset:t,stale:r}}){return[e&&e.domain!==i?g("neutral",o`This domain has no record of its own, so ${M(e.domain)} applies`):d,t?g("warn",`On ${H(t.at_ms)}, a new claim removes this record`,o`${D(s,t.owners??[],"or")} can call that off.`):d,r?g("warn","An owner was replaced without its approval","Verifiers refuse approvals by holders until the record is set again."):d]}var ye=class extends _{constructor(){super(...arguments);this.domain="";this.editing=!1;this.page=new A(this,()=>hr(this.domain));this.live=new W(this,this.page.reload,z,6e4)}close(){this.editing=!1,this.page.reload()}view(e){let{directory:t,domain:r,changes:n}=e;return this.editing?o`<dd-record-editor .directory=${t} .domain=${r} @closed=${this.close}></dd-record-editor>`:o`${vr(e)}
      ${Y(n,a=>a.summary.sha256,({summary:a,text:c})=>o`
        <dd-pending-change .directory=${t} .summary=${a} .change=${c} @answered=${this.page.reload}>
        </dd-pending-change>`)}
      <div class="columns">${fr(e)}${gr(e)}</div>${yr(e)}`}render(){let e=this.page.value,t=o`<button class="primary" @click=${()=>this.editing=!0}>Propose a change</button>`,r=e&&o`${Xe(e.domain)} Owned by ${D(e.directory,e.domain.owners)}`;return o`${R(f(this.domain),r,e&&!this.editing&&ur(e)?t:void 0)}
      ${this.page.render(n=>this.view(n))}`}};l([y()],ye.prototype,"domain",2),l([v()],ye.prototype,"editing",2),ye=l([b("dd-record")],ye);var Fe=(s,i)=>o`<a class="back" href=${s}>${oe("back")}${i}</a>`,Zn=()=>o`<dd-people></dd-people>`,ea=s=>o`${Fe("#/people","People")}<dd-person .principal=${s}></dd-person>`,ta=s=>o`${Fe("#/people","People")}<dd-approver .query=${s}></dd-approver>`,ra=s=>o`${Fe("#/people","People")}<dd-chat .offer=${s}></dd-chat>`,ia=()=>o`<dd-rules></dd-rules>`,sa=s=>o`${Fe("#/rules","Rules")}<dd-record .domain=${s}></dd-record>`;export{ta as approverPage,ra as chatPage,Zn as peoplePage,ea as personPage,sa as recordPage,ia as rulesPage};
