import{c as D}from"./chunk-CISMYP66.js";import{a as x,b as g,c as b,d as N,e as k}from"./chunk-6EMLPBHQ.js";import{c as C,e as A,n as h,o as d}from"./chunk-RXPSTJXB.js";var f=(t,e)=>{let s=t._$AN;if(s===void 0)return!1;for(let n of s)n._$AO?.(e,!1),f(n,e);return!0},$=t=>{let e,s;do{if((e=t._$AM)===void 0)break;s=e._$AN,s.delete(t),t=e}while(s?.size===0)},O=t=>{for(let e;e=t._$AM;t=e){let s=e._$AN;if(s===void 0)e._$AN=s=new Set;else if(s.has(t))break;s.add(t),Z(e)}};function X(t){this._$AN!==void 0?($(this),this._$AM=t,O(this)):this._$AM=t}function Y(t,e=!1,s=0){let n=this._$AH,o=this._$AN;if(o!==void 0&&o.size!==0)if(e)if(Array.isArray(n))for(let r=s;r<n.length;r++)f(n[r],!1),$(n[r]);else n!=null&&(f(n,!1),$(n));else f(this,t)}var Z=t=>{t.type==x.CHILD&&(t._$AP??=Y,t._$AQ??=X)},l=class extends b{constructor(){super(...arguments),this._$AN=void 0}_$AT(e,s,n){super._$AT(e,s,n),O(this),this.isConnected=e._$AU}_$AO(e,s=!0){e!==this.isConnected&&(this.isConnected=e,e?this.reconnected?.():this.disconnected?.()),s&&(f(this,e),$(this))}setValue(e){if(k(this._$Ct))this._$Ct._$AI(e,this);else{let s=[...this._$Ct._$AH];s[this._$Ci]=e,this._$Ct._$AI(s,this,0)}}disconnected(){}reconnected(){}};var p=class{constructor(e){this.G=e}disconnect(){this.G=void 0}reconnect(e){this.G=e}deref(){return this.G}},_=class{constructor(){this.Y=void 0,this.Z=void 0}get(){return this.Y}pause(){this.Y??=new Promise(e=>this.Z=e)}resume(){this.Z?.(),this.Y=this.Z=void 0}};var I=t=>!N(t)&&typeof t.then=="function",M=1073741823,w=class extends l{constructor(){super(...arguments),this._$Cwt=M,this._$Cbt=[],this._$CK=new p(this),this._$CX=new _}render(...e){return e.find(s=>!I(s))??A}update(e,s){let n=this._$Cbt,o=n.length;this._$Cbt=s;let r=this._$CK,y=this._$CX;this.isConnected||this.disconnected();for(let i=0;i<s.length&&!(i>this._$Cwt);i++){let c=s[i];if(!I(c))return this._$Cwt=i,c;i<o&&c===n[i]||(this._$Cwt=M,o=0,Promise.resolve(c).then(async T=>{for(;y.get();)await y.get();let a=r.deref();if(a!==void 0){let m=a._$Cbt.indexOf(c);m>-1&&m<a._$Cwt&&(a._$Cwt=m,a.setValue(T))}}))}return A}disconnected(){this._$CK.disconnect(),this._$CX.pause()}reconnected(){this._$CK.reconnect(this),this._$CX.resume()}},v=g(w);var K=/((?<![\w.:@/-])[\w.:@/-]+::[a-z2-7]{16}(?:-laptop(?:-\d+)?)?(?![\w:@/-]))/,u=new Map;async function z(t){let{name:e,owner:s}=await D("registry.get",{id:t,stale:!0}),n=!e&&s?await P(s):void 0;return n?`${n}'s laptop`:e}function P(t){if(!u.has(t)){let e=s=>(u.set(t,s),s);u.set(t,z(t).then(e,()=>{u.delete(t)}))}return u.get(t)}function G(t,e){return e?C`<span title=${t}>${h(e)} <span class="muted nowrap">${t.slice(0,t.lastIndexOf("::")+6)}</span></span>`:h(t)}function H(t){let e=P(t);return e instanceof Promise?v(e.then(s=>G(t,s)),h(t)):G(t,e)}var it=t=>C`${t.split(K).map((e,s)=>s%2?H(e):e&&h(e))}`,rt=t=>K.test(t)?v(Promise.resolve(P(t)).then(e=>d(e??t)),d(t)):d(t);export{v as a,it as b,rt as c};
/*! Bundled license information:

lit-html/async-directive.js:
lit-html/directives/until.js:
  (**
   * @license
   * Copyright 2017 Google LLC
   * SPDX-License-Identifier: BSD-3-Clause
   *)

lit-html/directives/private-async-helpers.js:
  (**
   * @license
   * Copyright 2021 Google LLC
   * SPDX-License-Identifier: BSD-3-Clause
   *)
*/
