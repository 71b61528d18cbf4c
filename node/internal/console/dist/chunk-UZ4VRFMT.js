import{a as W}from"./chunk-O22BB4IW.js";import{c as Y,d as j,e as I,f as q,h as C,i as F,j as K,k as U}from"./chunk-R5YIMC7N.js";import{b as R,c as _,e as H,l as w,o as S,q as x,r as $}from"./chunk-DFHXL7VM.js";import{V as y,d as u,e as T,p as E}from"./chunk-XOBUJ33R.js";import{j as z}from"./chunk-66ZHKIMV.js";import{a as d,c as o,f as r,h as p,j as h,k as b,n as f,o as P,q as N,r as k,u as O,y as v}from"./chunk-RXPSTJXB.js";var g=class extends ${async move(i,e){if(!await _())throw new u("port_in_use","another program has this node's port at localhost","stop it, and restart the node");let s=(await w(i)).find(({kid:a})=>a===i.jwk.kid),{path:t}=await S(i,i.id,s?.scope);location.assign(`${e}${t}?${new URLSearchParams({moved:H(s?.name)}).toString()}`)}render(){let[i,e]=[y(),R()];return!i||!e?r:k("This address",o`
      <p class="muted">Passkeys need a host name, so commands print links to <code>${e}</code>, where a browser
        keeps a separate sign-in. Moving signs you in there with the same origin and powers, and this address keeps working.</p>
      ${this.failure()}
      <div class="actions">
        <button ?disabled=${this.busy} @click=${()=>this.run(()=>this.move(i,e))}>Move to localhost</button>
      </div>`)}};g=d([p("dd-move")],g);var xe=()=>o`<a class="back" href="#/">${b("back")}Inbox</a>
  ${N("Approve with a passkey")}<dd-move></dd-move><dd-passkeys></dd-passkeys>`,Q={create:"Create the passkey in your browser's dialog\u2026",new:"Confirm once more with the new passkey\u2026",earlier:"Now confirm with a passkey that you already had\u2026"},V=c=>c.target.select(),X=c=>v("neutral",o`Your passkeys work only at ${f(q(c))}`,`All of them must share one address, because adding another takes the first. Open the console there on this device too.
  If it cannot reach that address, remove your passkeys there, add new ones at an address that all your devices reach,
  and have the rules that pin you changed.`),Z=o`<p class="muted">Your phone cannot reach this address, and all your passkeys must share one.
  To approve on a phone too, add them at the node's HTTPS name instead.</p>`,l=class extends ${constructor(){super(...arguments);this.doomed="";this.passkeys=W(this,async e=>{let s=await w(e),t=s.some(({origin:n})=>n!==void 0)?await j(e.id):void 0,a=s.find(({kid:n})=>n===e.jwk.kid);return{all:t,removesLost:e.kind==="human"&&a?.scope?.includes("people")&&!a.expires_ms}})}async add(e,s){try{this.step="create",this.made??=await C(e),await F(this.made,s,t=>this.step=t),this.querySelector("form")?.reset(),this.made=void 0}catch(t){throw T(t)==="passkey_cancelled"||t instanceof u&&t.outcomeUnknown||(this.made=void 0),t}finally{this.step=void 0,this.passkeys.reload()}}async drop(e,{kid:s},t=K){await t(e,s),this.doomed="",this.passkeys.reload()}row(e,s){let{kid:t,name:a="Passkey",origins:n,since_ms:B,line:D}=s,m=this.doomed===t,L=m?"Yes, remove":"Remove",G=()=>m?this.run(()=>this.drop(e,s)):this.doomed=t,A=this.passkeys.value?.removesLost,J=A?"this device may do without":"ask your operator or your team's lead",M=o`<button class="small danger" ?disabled=${this.busy}
      @click=${()=>this.run(()=>this.drop(e,s,U))}>Remove without a passkey</button>`;return o`<li>
      ${b("key")}
      <div class="stack tight">
        <div>
          <div class="row"><strong>${f(a)}</strong>${I(s)?r:O("Not at this address")}</div>
          <div class="muted">Added ${z(B)} for ${f(n.join(", "))}<br />A rule pins it as <code>${t}</code></div>
        </div>
        <input class="mono" readonly aria-label="Keys file line of ${P(a)}" .value=${D} @focus=${V} />
        ${m?o`<div role="status">Rules that pin it will no longer count your approvals. Removing it takes one of your
          passkeys; if you have lost them all, ${J}.</div>`:r}
      </div>
      <div class="actions">
        <button class=${m?"small danger":"small"} aria-label="${L}: ${P(a)}" ?disabled=${this.busy}
          @click=${G}>${L}</button>
        ${m&&A?M:r}
        ${m?o`<button class="small quiet" @click=${()=>this.doomed=""}>Cancel</button>`:r}
      </div>
    </li>`}form(e,s){let t=Y();if(t)return v("neutral","You cannot use a passkey here",`The reason: ${t.message}. To use one, ${t.fix}.`);if(s.length>0&&!s.some(I))return X(s);let a=this.submits(n=>this.add(e,n.get("name").trim()||x()));return o`<form class="one-field" @submit=${a}>
      <label>Name of a new passkey <input name="name" maxlength="64" autocomplete="off" placeholder=${x()} /></label>
      <button class="primary" ?disabled=${this.busy}>${this.made&&!this.busy?"Finish adding the passkey":"Add a passkey"}</button>
    </form>${s.length===0&&E(location.origin)?Z:r}`}render(){let[e,s]=[y(),this.passkeys.value?.all];return!e||e.kind==="agent"||!s?r:k("Passkeys",o`
      <p class="muted">A rule can require a passkey for each approval. It works at the address where you add it, and stays yours
        when you sign out. Its line is for <code class="nowrap">deliberd proof verify --keys</code>, and is no secret.</p>
      ${s.length>0?o`<ul class="key-list">${s.map(t=>this.row(e,t))}</ul>`:r}
      ${this.form(e,s)}${this.step?v("neutral",Q[this.step]):this.failure()}`)}};d([h()],l.prototype,"step",2),d([h()],l.prototype,"made",2),d([h()],l.prototype,"doomed",2),l=d([p("dd-passkeys")],l);export{xe as a,l as b};
