import{a as B}from"./chunk-NZCQCRK2.js";import{c as C,d as F,e as x,f as K,h as U,i as W,j as V,k as z}from"./chunk-JMXPNIAM.js";import{b as _,c as H}from"./chunk-VSUKDPU3.js";import{b as S,c as Y,e as j,l as w,o as q,q as L,r as $}from"./chunk-ARSWYQUQ.js";import{W as y,d as u,e as E,p as N}from"./chunk-V667GWF6.js";import{j as D}from"./chunk-66ZHKIMV.js";import{a as n,c as o,f as r,h as p,j as h,k as P,n as f,o as I,q as O,r as k,u as R,y as v}from"./chunk-RXPSTJXB.js";var g=class extends ${async move(i,e){if(!await Y())throw new u("port_in_use","another program has this node's port at localhost","stop it, and restart the node");let s=(await w(i)).find(({kid:a})=>a===i.jwk.kid),{path:t}=await q(i,i.id,s?.scope);location.assign(`${e}${t}?${new URLSearchParams({moved:j(s?.name)}).toString()}`)}render(){let[i,e]=[y(),S()];return!i||!e?r:k("This address",o`
      <p class="muted">Passkeys need a host name, so commands print links to <code>${e}</code>, where a browser
        keeps a separate sign-in. Moving signs you in there with the same origin and powers, and this address keeps working.</p>
      ${this.failure()}
      <div class="actions">
        <button ?disabled=${this.busy} @click=${()=>this.run(()=>this.move(i,e))}>Move to localhost</button>
      </div>`)}};g=n([p("dd-move")],g);var Te=()=>o`<a class="back" href="#/">${P("back")}Inbox</a>
  ${O("Approve with a passkey")}<dd-move></dd-move><dd-passkeys></dd-passkeys>`,X={create:"Create the passkey in your browser's dialog\u2026",new:"Confirm once more with the new passkey\u2026",earlier:"Now confirm with a passkey that you already had\u2026"},Z=c=>c.target.select(),ee=c=>v("neutral",o`Your passkeys work only at ${f(K(c))}`,`All of them must share one address, because adding another takes the first. Open the console there on this device too.
  If it cannot reach that address, remove your passkeys there, add new ones at an address that all your devices reach,
  and have the rules that pin you changed.`),se=o`<p class="muted">Your phone cannot reach this address, and all your passkeys must share one.
  To approve on a phone too, add them at the node's HTTPS name instead.</p>`,d=class extends ${constructor(){super(...arguments);this.doomed="";this.passkeys=B(this,async e=>{let[s,{now:t}]=await Promise.all([w(e),H()]),a=t>=_.passkeys?await F(e.id):void 0,l=s.find(({kid:b})=>b===e.jwk.kid);return{all:a,removesLost:e.kind==="human"&&l?.scope?.includes("people")&&!l.expires_ms}})}async add(e,s){try{this.step="create",this.made??=await U(e),await W(this.made,s,t=>this.step=t),this.querySelector("form")?.reset(),this.made=void 0}catch(t){throw E(t)==="passkey_cancelled"||t instanceof u&&t.outcomeUnknown||(this.made=void 0),t}finally{this.step=void 0,this.passkeys.reload()}}async drop(e,{kid:s},t=V){await t(e,s),this.doomed="",this.passkeys.reload()}row(e,s){let{kid:t,name:a="Passkey",origins:l,since_ms:b,line:G}=s,m=this.doomed===t,A=m?"Yes, remove":"Remove",J=()=>m?this.run(()=>this.drop(e,s)):this.doomed=t,T=this.passkeys.value?.removesLost,M=T?"this device may do without":"ask your operator or your team's lead",Q=o`<button class="small danger" ?disabled=${this.busy}
      @click=${()=>this.run(()=>this.drop(e,s,z))}>Remove without a passkey</button>`;return o`<li>
      ${P("key")}
      <div class="stack tight">
        <div>
          <div class="row"><strong>${f(a)}</strong>${x(s)?r:R("Not at this address")}</div>
          <div class="muted">Added ${D(b)} for ${f(l.join(", "))}<br />A rule pins it as <code>${t}</code></div>
        </div>
        <input class="mono" readonly aria-label="Keys file line of ${I(a)}" .value=${G} @focus=${Z} />
        ${m?o`<div role="status">Rules that pin it will no longer count your approvals. Removing it takes one of your
          passkeys; if you have lost them all, ${M}.</div>`:r}
      </div>
      <div class="actions">
        <button class=${m?"small danger":"small"} aria-label="${A}: ${I(a)}" ?disabled=${this.busy}
          @click=${J}>${A}</button>
        ${m&&T?Q:r}
        ${m?o`<button class="small quiet" @click=${()=>this.doomed=""}>Cancel</button>`:r}
      </div>
    </li>`}form(e,s){let t=C();if(t)return v("neutral","You cannot use a passkey here",`The reason: ${t.message}. To use one, ${t.fix}.`);if(s.length>0&&!s.some(x))return ee(s);let a=this.submits(l=>this.add(e,l.get("name").trim()||L()));return o`<form class="one-field" @submit=${a}>
      <label>Name of a new passkey <input name="name" maxlength="64" autocomplete="off" placeholder=${L()} /></label>
      <button class="primary" ?disabled=${this.busy}>${this.made&&!this.busy?"Finish adding the passkey":"Add a passkey"}</button>
    </form>${s.length===0&&N(location.origin)?se:r}`}render(){let[e,s]=[y(),this.passkeys.value?.all];return!e||e.kind==="agent"||!s?r:k("Passkeys",o`
      <p class="muted">A rule can require a passkey for each approval. It works at the address where you add it, and stays yours
        when you sign out. Its line is for <code class="nowrap">deliberd proof verify --keys</code>, and is no secret.</p>
      ${s.length>0?o`<ul class="key-list">${s.map(t=>this.row(e,t))}</ul>`:r}
      ${this.form(e,s)}${this.step?v("neutral",X[this.step]):this.failure()}`)}};n([h()],d.prototype,"step",2),n([h()],d.prototype,"made",2),n([h()],d.prototype,"doomed",2),d=n([p("dd-passkeys")],d);export{Te as a,d as b};
