import{b as i,c as s}from"./chunk-6EMLPBHQ.js";import{e as r}from"./chunk-RXPSTJXB.js";var o=class{constructor(t){this.host=t;this.armed=!1;this.meaning="";this.timer=0}watch(t){return t===this.meaning?!1:([this.meaning,this.armed]=[t,!1],clearTimeout(this.timer),this.timer=setTimeout(()=>{this.armed=!0,this.host.requestUpdate()},700),!0)}};var h={},f=i(class extends s{constructor(){super(...arguments),this.ot=h}render(e,t){return t()}update(e,[t,a]){if(Array.isArray(t)){if(Array.isArray(this.ot)&&this.ot.length===t.length&&t.every((n,m)=>n===this.ot[m]))return r}else if(this.ot===t)return r;return this.ot=Array.isArray(t)?Array.from(t):t,this.render(t,a)}});export{f as a,o as b};
/*! Bundled license information:

lit-html/directives/guard.js:
  (**
   * @license
   * Copyright 2018 Google LLC
   * SPDX-License-Identifier: BSD-3-Clause
   *)
*/
