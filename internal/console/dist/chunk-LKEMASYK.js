import{D as o,c as n}from"./chunk-GWUVIPXX.js";var m=t=>typeof t=="object"&&t!==null&&!Array.isArray(t),c=t=>typeof t=="string"?t:JSON.stringify(t)??"";function a(t){if(typeof t=="string")return t.includes(`
`)?n`<pre>${o(t)}</pre>`:n`<code class="prose quoted">${o(t)}</code>`;let s=c(t);return s.length>60?n`<pre>${o(JSON.stringify(t,null,2))}</pre>`:n`<code class="prose toned accent">${o(s)}</code>`}function u(t){let s=Object.entries(t).map(([e,r])=>({name:e,value:r,size:c(r).length}));return s.sort((e,r)=>e.size-r.size),n`<dl class="facts fields">${s.map(({name:e,value:r})=>n`<dt>${o(e)}</dt><dd>${a(r)}</dd>`)}</dl>`}function b(t,s,e){let r=d=>s[d]?.startsWith(">")?"numeric":"";return n`<div class="scroll" role="group" aria-label=${t} tabindex="0">
    <table>
      <thead><tr>${s.map((d,i)=>n`<th scope="col" class=${r(i)}>${d.replace(/^>/,"")}</th>`)}</tr></thead>
      <tbody>${e.map(d=>n`<tr>${d.map((i,l)=>n`<td class=${r(l)}>${i}</td>`)}</tr>`)}</tbody>
    </table>
  </div>`}var y=t=>n`<dl class="stats">${t.map(([s,e,r])=>n`<div class="card"><dt>${s}</dt><dd>${e}</dd><dd class="muted">${r}</dd></div>`)}</dl>`;export{m as a,c as b,a as c,u as d,b as e,y as f};
