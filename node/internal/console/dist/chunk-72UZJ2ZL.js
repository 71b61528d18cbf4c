import{a as G}from"./chunk-BQBJGFFV.js";import{c as q,d as C,e as x,f as K,g as U,h as W,j as D,k as V,l as z,m as B}from"./chunk-REJMARB7.js";import{b as _,c as F}from"./chunk-UD5XGKQW.js";import{b as H,c as S,e as Y,l as g,o as j,q as L,r as $}from"./chunk-RSI2XZQF.js";import{W as k,d as f,e as T,p as E}from"./chunk-55OROJ7J.js";import{k as J}from"./chunk-RJL5H7DZ.js";import{a as d,c as a,f as i,h as u,j as y,k as P,n as p,o as I,q as N,r as v,u as R,y as w}from"./chunk-RXPSTJXB.js";var b=class extends ${async move(n,s){if(!await S())throw new f("port_in_use","another program has this node's port at localhost","stop it, and restart the node");let e=(await g(n)).find(({kid:r})=>r===n.jwk.kid),{path:t}=await j(n,n.id,e?.scope);location.assign(`${s}${t}?${new URLSearchParams({moved:Y(e?.name)}).toString()}`)}render(){let[n,s]=[k(),H()];return!n||!s?i:v("This address",a`
      <p class="muted">Passkeys need a host name, so commands print links to <code>${s}</code>, where a browser
        keeps a separate sign-in. Moving signs you in there with the same origin and powers, and this address keeps working.</p>
      ${this.failure()}
      <div class="actions">
        <button ?disabled=${this.busy} @click=${()=>this.run(()=>this.move(n,s))}>Move to localhost</button>
      </div>`)}};b=d([u("dd-move")],b);var Ee=()=>a`<a class="back" href="#/">${P("back")}Inbox</a>
  ${N("Approve with a passkey")}<dd-move></dd-move><dd-passkeys></dd-passkeys>`,ee={create:"Create the passkey in your browser's dialog\u2026",new:"Confirm once more with the new passkey\u2026",earlier:"Now confirm with a passkey that you already had\u2026"},se=c=>c.target.select(),te=c=>w("neutral",a`Your passkeys work only at ${p(K(c))}`,`All of them must share one address, because adding another takes the first. Open the console there on this device too.
  If it cannot reach that address, remove your passkeys there, add new ones at an address that all your devices reach,
  and have the rules that pin you changed.`),oe=a`<p class="muted">Your phone cannot reach this address, and all your passkeys must share one.
  To approve on a phone too, add them at the node's HTTPS name instead.</p>`,m=class extends ${constructor(){super(...arguments);this.doomed="";this.passkeys=G(this,async s=>{let[e,{now:t}]=await Promise.all([g(s),F()]),r=t>=_.passkeys?await C(s.id):void 0,o=e.find(({kid:h})=>h===s.jwk.kid);return{all:r,removesLost:s.kind==="human"&&o?.scope?.includes("people")&&!o.expires_ms}})}async add(s,e){let t=e.has("roaming"),r=e.get("name").trim()||(t?"Phone or security key":L());try{this.step="create",this.made??=await D(s,t),await V(this.made,r,o=>this.step=o),this.querySelector("form")?.reset(),this.made=void 0}catch(o){throw T(o)==="passkey_cancelled"||o instanceof f&&o.outcomeUnknown||(this.made=void 0),o}finally{this.step=void 0,this.passkeys.reload()}}async drop(s,{kid:e},t=z){await t(s,e),this.doomed="",this.passkeys.reload()}row(s,e){let{kid:t,name:r="Passkey",origins:o,since_ms:h,line:M}=e,l=this.doomed===t,A=l?"Yes, remove":"Remove",Q=()=>l?this.run(()=>this.drop(s,e)):this.doomed=t,O=this.passkeys.value?.removesLost,X=O?"this device may do without":"ask your operator or your team's lead",Z=a`<button class="small danger" ?disabled=${this.busy}
      @click=${()=>this.run(()=>this.drop(s,e,B))}>Remove without a passkey</button>`;return a`<li>
      ${P("key")}
      <div class="stack tight">
        <div>
          <div class="row"><strong>${p(r)}</strong>${x(e)?i:R("Not at this address")}</div>
          <div class="muted">Added ${J(h)} for ${p(o.join(", "))}<br />A rule pins it as <code>${t}</code></div>
        </div>
        <input class="mono" readonly aria-label="Keys file line of ${I(r)}" .value=${M} @focus=${se} />
        ${l?a`<div role="status">Rules that pin it will no longer count your approvals. Removing it takes one of your
          passkeys; if you have lost them all, ${X}.</div>`:i}
      </div>
      <div class="actions">
        <button class=${l?"small danger":"small"} aria-label="${A}: ${I(r)}" ?disabled=${this.busy}
          @click=${Q}>${A}</button>
        ${l&&O?Z:i}
        ${l?a`<button class="small quiet" @click=${()=>this.doomed=""}>Cancel</button>`:i}
      </div>
    </li>`}form(s,e){let t=q();if(t)return w("neutral","You cannot use a passkey here",`The reason: ${t.message}. To use one, ${t.fix}.`);if(e.length>0&&!e.some(x))return te(e);let r=e.length>0?`Add further passkeys from a device that has ${U(e)}, which must confirm them.`:"A passkey on your phone also works on your computer. One on your computer may work only there.";return a`<p class="muted">${p(r)}</p>
    <form class="one-field" @submit=${this.submits(o=>this.add(s,o))}>
      <label class="choice"><input type="checkbox" name="roaming" />${W}</label>
      <label>Name of a new passkey <input name="name" maxlength="64" autocomplete="off" placeholder=${L()} /></label>
      <button class="primary" ?disabled=${this.busy}>${this.made&&!this.busy?"Finish adding the passkey":"Add a passkey"}</button>
    </form>${e.length===0&&E(location.origin)?oe:i}`}render(){let[s,e]=[k(),this.passkeys.value?.all];return!s||s.kind==="agent"||!e?i:v("Passkeys",a`
      <p class="muted">A rule can require a passkey for each approval. It works at the address where you add it, and stays yours
        when you sign out. Its line is for <code class="nowrap">deliberd proof verify --keys</code>, and is no secret.</p>
      ${e.length>0?a`<ul class="key-list">${e.map(t=>this.row(s,t))}</ul>`:i}
      ${this.form(s,e)}${this.step?w("neutral",ee[this.step]):this.failure()}`)}};d([y()],m.prototype,"step",2),d([y()],m.prototype,"made",2),d([y()],m.prototype,"doomed",2),m=d([u("dd-passkeys")],m);export{Ee as a,m as b};
