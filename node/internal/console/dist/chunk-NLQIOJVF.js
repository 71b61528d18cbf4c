import{a as g,b as x}from"./chunk-DUU6Q4CP.js";import{a as k}from"./chunk-W3KDYZ7Y.js";import{g as y,l as v,n as w,r as I}from"./chunk-WFXAVLOW.js";import{U as h}from"./chunk-GAYNIJRV.js";import{k as $}from"./chunk-RJL5H7DZ.js";import{a as i,c as s,f as o,h as p,i as l,j as r,k as u,q as f,r as m,u as b,y as d}from"./chunk-RXPSTJXB.js";var M=()=>s`<a class="back" href="#/">${u("back")}Inbox</a>
  ${f("If this browser loses your key")}<dd-recovery begin></dd-recovery>`,a=class extends I{constructor(){super(...arguments);this.begin=!1;this.visible=!1;this.copied=!1;this.kept=!0;this.back=k(this,async t=>{let e=g(t,await v(t));return this.begin&&e&&!e.own.expires_ms&&!e.code&&await this.make(t,e),this.begin=!1,e})}connectedCallback(){super.connectedCallback(),y().then(t=>this.kept=t)}async make(t,{own:e}){[this.draft,this.visible,this.copied]=[await w(t,t.id,e.scope??[]),!1,!1]}async copy({token:t}){await navigator.clipboard.writeText(t),this.copied=!0}async activate(t){await x(t);let e=this.querySelector("form");e&&typeof PasswordCredential<"u"&&navigator.credentials.store(new PasswordCredential(e)).catch(()=>{}),this.draft=void 0,this.back.reload()}form(t,e){return s`<form class="stack" @submit=${this.submits(()=>this.activate(e))}>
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
    </form>`}offer(t,e){let n=()=>this.run(()=>this.make(t,e)),c=e.code?s`Yours was made ${$(e.code.since_ms)}. A new one replaces it.`:o;return s`<p class="muted">A recovery code signs one browser in as you, with this one's origin and powers. ${c}</p>
      ${this.draft?this.form(t,this.draft):s`<div class="actions">
        <button ?disabled=${this.busy} @click=${n}>${e.code?"Replace the recovery code":"Make a recovery code"}</button>
      </div>`}`}render(){let[t,e]=[h(),this.back.value];if(!t||!e||e.own.expires_ms)return o;let n=d(e.safe?"neutral":"warn","This browser has not promised to keep your key","It may erase the key when disk space is short. Safari also does so after 7 days of use without a visit to this site."),c=[this.kept||this.draft?o:n,this.offer(t,e),this.failure()];return m("Recovery code",c,e.code?b("Active","good"):o)}};i([l({type:Boolean})],a.prototype,"begin",2),i([r()],a.prototype,"draft",2),i([r()],a.prototype,"visible",2),i([r()],a.prototype,"copied",2),i([r()],a.prototype,"kept",2),a=i([p("dd-recovery")],a);export{M as a,a as b};
