import{a as B}from"./chunk-W3KDYZ7Y.js";import{c as Y,d as j,e as I,f as q,g as C,h as K,j as U,k as W,l as D,m as z}from"./chunk-ZRNR74YA.js";import{b as _,c as F,e as H,l as w,o as S,q as x,r as g}from"./chunk-WFXAVLOW.js";import{U as f,b as y,c as T,n as E}from"./chunk-GAYNIJRV.js";import{k as G}from"./chunk-RJL5H7DZ.js";import{a as d,c as o,f as i,h,j as u,k as b,n as p,o as P,q as N,r as k,u as R,y as v}from"./chunk-RXPSTJXB.js";var $=class extends g{async move(n,s){if(!await F())throw new y("port_in_use","another program has this node's port at localhost","stop it, and restart the node");let e=(await w(n)).find(({kid:a})=>a===n.jwk.kid),{path:t}=await S(n,n.id,e?.scope);location.assign(`${s}${t}?${new URLSearchParams({moved:H(e?.name)}).toString()}`)}render(){let[n,s]=[f(),_()];return!n||!s?i:k("This address",o`
      <p class="muted">Passkeys need a host name, so commands print links to <code>${s}</code>, where a browser
        keeps a separate sign-in. Moving signs you in there with the same origin and powers, and this address keeps working.</p>
      ${this.failure()}
      <div class="actions">
        <button ?disabled=${this.busy} @click=${()=>this.run(()=>this.move(n,s))}>Move to localhost</button>
      </div>`)}};$=d([h("dd-move")],$);var Ae=()=>o`<a class="back" href="#/">${b("back")}Inbox</a>
  ${N("Approve with a passkey")}<dd-move></dd-move><dd-passkeys></dd-passkeys>`,X={create:"Create the passkey in your browser's dialog\u2026",new:"Confirm once more with the new passkey\u2026",earlier:"Now confirm with a passkey that you already had\u2026"},Z=c=>c.target.select(),ee=c=>v("neutral",o`Your passkeys work only at ${p(q(c))}`,`All of them must share one address, because adding another takes the first. Open the console there on this device too.
  If it cannot reach that address, remove your passkeys there, add new ones at an address that all your devices reach,
  and have the rules that pin you changed.`),se=o`<p class="muted">Your phone cannot reach this address, and all your passkeys must share one.
  To approve on a phone too, add them at the node's HTTPS name instead.</p>`,m=class extends g{constructor(){super(...arguments);this.doomed="";this.passkeys=B(this,async s=>{let[e,t]=await Promise.all([w(s),j(s.id)]),a=e.find(({kid:r})=>r===s.jwk.kid);return{all:t,removesLost:s.kind==="human"&&a?.scope?.includes("people")&&!a.expires_ms}})}async add(s,e){let t=e.has("roaming"),a=e.get("name").trim()||(t?"Phone or security key":x());try{this.step="create",this.made??=await U(s,t),await W(this.made,a,r=>this.step=r),this.querySelector("form")?.reset(),this.made=void 0}catch(r){throw T(r)==="passkey_cancelled"||r instanceof y&&r.outcomeUnknown||(this.made=void 0),r}finally{this.step=void 0,this.passkeys.reload()}}async drop(s,{kid:e},t=D){await t(s,e),this.doomed="",this.passkeys.reload()}row(s,e){let{kid:t,name:a="Passkey",origins:r,since_ms:L,line:J}=e,l=this.doomed===t,A=l?"Yes, remove":"Remove",M=()=>l?this.run(()=>this.drop(s,e)):this.doomed=t,O=this.passkeys.value?.removesLost,Q=O?"this device may do without":"ask your operator or your team's lead",V=o`<button class="small danger" ?disabled=${this.busy}
      @click=${()=>this.run(()=>this.drop(s,e,z))}>Remove without a passkey</button>`;return o`<li>
      ${b("key")}
      <div class="stack tight">
        <div>
          <div class="row"><strong>${p(a)}</strong>${I(e)?i:R("Not at this address")}</div>
          <div class="muted">Added ${G(L)} for ${p(r.join(", "))}<br />A rule pins it as <code>${t}</code></div>
        </div>
        <input class="mono" readonly aria-label="Keys file line of ${P(a)}" .value=${J} @focus=${Z} />
        ${l?o`<div role="status">Rules that pin it will no longer count your approvals. Removing it takes one of your
          passkeys; if you have lost them all, ${Q}.</div>`:i}
      </div>
      <div class="actions">
        <button class=${l?"small danger":"small"} aria-label="${A}: ${P(a)}" ?disabled=${this.busy}
          @click=${M}>${A}</button>
        ${l&&O?V:i}
        ${l?o`<button class="small quiet" @click=${()=>this.doomed=""}>Cancel</button>`:i}
      </div>
    </li>`}form(s,e){let t=Y();if(t)return v("neutral","You cannot use a passkey here",`The reason: ${t.message}. To use one, ${t.fix}.`);if(e.length>0&&!e.some(I))return ee(e);let a=e.length>0?`Add further passkeys from a device that has ${C(e)}, which must confirm them.`:"A passkey on your phone also works on your computer. One on your computer may work only there.";return o`<p class="muted">${p(a)}</p>
    <form class="one-field" @submit=${this.submits(r=>this.add(s,r))}>
      <label class="choice"><input type="checkbox" name="roaming" />${K}</label>
      <label>Name of a new passkey <input name="name" maxlength="64" autocomplete="off" placeholder=${x()} /></label>
      <button class="primary" ?disabled=${this.busy}>${this.made&&!this.busy?"Finish adding the passkey":"Add a passkey"}</button>
    </form>${e.length===0&&E(location.origin)?se:i}`}render(){let[s,e]=[f(),this.passkeys.value?.all];return!s||s.kind==="agent"||!e?i:k("Passkeys",o`
      <p class="muted">A rule can require a passkey for each approval. It works at the address where you add it, and stays yours
        when you sign out. Its line is for <code class="nowrap">deliberd proof verify --keys</code>, and is no secret.</p>
      ${e.length>0?o`<ul class="key-list">${e.map(t=>this.row(s,t))}</ul>`:i}
      ${this.form(s,e)}${this.step?v("neutral",X[this.step]):this.failure()}`)}};d([u()],m.prototype,"step",2),d([u()],m.prototype,"made",2),d([u()],m.prototype,"doomed",2),m=d([h("dd-passkeys")],m);export{Ae as a,m as b};
