import{a as C,b as A}from"./chunk-BYQGCWTE.js";import{a as $}from"./chunk-BQBJGFFV.js";import{b as y,c as v}from"./chunk-UD5XGKQW.js";import{g as w,l as k,n as g,r as x}from"./chunk-RSI2XZQF.js";import{W as h}from"./chunk-55OROJ7J.js";import{k as I}from"./chunk-RJL5H7DZ.js";import{a as s,c as o,f as c,h as l,i as p,j as r,k as u,q as f,r as m,u as b,y as d}from"./chunk-RXPSTJXB.js";var O=()=>o`<a class="back" href="#/">${u("back")}Inbox</a>
  ${f("If this browser loses your key")}<dd-recovery begin></dd-recovery>`,i=class extends x{constructor(){super(...arguments);this.begin=!1;this.visible=!1;this.copied=!1;this.kept=!0;this.hasCodes=!1;this.back=$(this,async t=>{let[e,{now:n}]=await Promise.all([k(t),v()]),a=C(t,e);return this.hasCodes=n>=y.recoveryCodes,this.begin&&this.hasCodes&&a&&!a.own.expires_ms&&!a.code&&await this.make(t,a),this.begin=!1,a})}connectedCallback(){super.connectedCallback(),w().then(t=>this.kept=t)}async make(t,{own:e}){[this.draft,this.visible,this.copied]=[await g(t,t.id,e.scope??[]),!1,!1]}async copy({token:t}){await navigator.clipboard.writeText(t),this.copied=!0}async activate(t){await A(t);let e=this.querySelector("form");e&&typeof PasswordCredential<"u"&&navigator.credentials.store(new PasswordCredential(e)).catch(()=>{}),this.draft=void 0,this.back.reload()}form(t,e){return o`<form class="stack" @submit=${this.submits(()=>this.activate(e))}>
      <label>Account <input name="username" autocomplete="username" readonly .value=${t.id} /></label>
      <label>New recovery code
        <input name="password" class="mono" type=${this.visible?"text":"password"} autocomplete="new-password" readonly
          .value=${e.token} />
      </label>
      <div class="actions">
        <button type="button" @click=${()=>this.run(()=>this.copy(e))}>${this.copied?"Copied":"Copy code"}</button>
        <button type="button" @click=${()=>this.visible=!this.visible}>${this.visible?"Hide":"Show"} code</button>
      </div>
      ${d("warn","Keep it in a password manager, or on paper","Do not put it into a file, a terminal or a chat that an agent can read: with it, an agent approves its own calls.")}
      <label class="choice"><input type="checkbox" required />I have saved it. It is not shown again.</label>
      <div class="actions">
        <button class="primary" ?disabled=${this.busy}>Activate this code</button>
        <button type="button" class="quiet" ?disabled=${this.busy} @click=${()=>this.draft=void 0}>Cancel</button>
      </div>
    </form>`}offer(t,e){if(!this.hasCodes)return o`<p>This cluster is below state-machine version 4, and has no recovery codes. Add a second device instead.</p>`;let n=()=>this.run(()=>this.make(t,e)),a=e.code?o`Yours was made ${I(e.code.since_ms)}. A new one replaces it.`:c;return o`<p class="muted">A recovery code signs one browser in as you, with this one's origin and powers. ${a}</p>
      ${this.draft?this.form(t,this.draft):o`<div class="actions">
        <button ?disabled=${this.busy} @click=${n}>${e.code?"Replace the recovery code":"Make a recovery code"}</button>
      </div>`}`}render(){let[t,e]=[h(),this.back.value];if(!t||!e||e.own.expires_ms)return c;let n=d(e.safe?"neutral":"warn","This browser has not promised to keep your key","It may erase the key when disk space is short. Safari also does so after 7 days of use without a visit to this site."),a=[this.kept||this.draft?c:n,this.offer(t,e),this.failure()];return m("Recovery code",a,e.code?b("Active","good"):c)}};s([p({type:Boolean})],i.prototype,"begin",2),s([r()],i.prototype,"draft",2),s([r()],i.prototype,"visible",2),s([r()],i.prototype,"copied",2),s([r()],i.prototype,"kept",2),s([r()],i.prototype,"hasCodes",2),i=s([l("dd-recovery")],i);export{O as a,i as b};
