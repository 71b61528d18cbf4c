import{e as o,f as T,g as _}from"./chunk-RXPSTJXB.js";var n={ATTRIBUTE:1,CHILD:2,PROPERTY:3,BOOLEAN_ATTRIBUTE:4,EVENT:5,ELEMENT:6},c=e=>(...t)=>({_$litDirective$:e,values:t}),$=class{constructor(t){}get _$AU(){return this._$AM._$AU}_$AT(t,i,s){this._$Ct=t,this._$AM=i,this._$Ci=s}_$AS(t,i){return this.update(t,i)}update(t,i){return this.render(...i)}};var{I:E}=_,u=e=>e,P=e=>e===null||typeof e!="object"&&typeof e!="function";var m=e=>e.strings===void 0,d=()=>document.createComment(""),g=(e,t,i)=>{let s=e._$AA.parentNode,a=t===void 0?e._$AB:t._$AA;if(i===void 0){let l=s.insertBefore(d(),a),A=s.insertBefore(d(),a);i=new E(l,A,e,e.options)}else{let l=i._$AB.nextSibling,A=i._$AM,p=A!==e;if(p){let r;i._$AQ?.(e),i._$AM=e,i._$AP!==void 0&&(r=e._$AU)!==A._$AU&&i._$AP(r)}if(l!==a||p){let r=i._$AA;for(;r!==l;){let f=u(r).nextSibling;u(s).insertBefore(r,a),r=f}}}return i},B=(e,t,i=e)=>(e._$AI(t,i),e),R={},v=(e,t=R)=>e._$AH=t,C=e=>e._$AH,x=e=>{e._$AR(),e._$AA.remove()};var D=c(class extends ${constructor(e){if(super(e),e.type!==n.PROPERTY&&e.type!==n.ATTRIBUTE&&e.type!==n.BOOLEAN_ATTRIBUTE)throw Error("The `live` directive is not allowed on child or event bindings");if(!m(e))throw Error("`live` bindings can only contain a single expression")}render(e){return e}update(e,[t]){if(t===o||t===T)return t;let i=e.element,s=e.name;if(e.type===n.PROPERTY){if(t===i[s])return o}else if(e.type===n.BOOLEAN_ATTRIBUTE){if(!!t===i.hasAttribute(s))return o}else if(e.type===n.ATTRIBUTE&&i.getAttribute(s)===t+"")return o;return v(e),t}});export{n as a,c as b,$ as c,P as d,m as e,g as f,B as g,v as h,C as i,x as j,D as k};
/*! Bundled license information:

lit-html/directive.js:
  (**
   * @license
   * Copyright 2017 Google LLC
   * SPDX-License-Identifier: BSD-3-Clause
   *)

lit-html/directive-helpers.js:
lit-html/directives/live.js:
  (**
   * @license
   * Copyright 2020 Google LLC
   * SPDX-License-Identifier: BSD-3-Clause
   *)
*/
