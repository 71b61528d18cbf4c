import{a as $,b as u}from"./chunk-66ZHKIMV.js";import{c as s,d as l,f as x}from"./chunk-RXPSTJXB.js";var h=(e,t)=>t>0?Math.min(100,Math.max(0,100*e/t)):0;function k(e,t,n){let i=0,r=e.map(([a,m])=>{let d=h(i,t);return i+=Math.max(0,a),l`<rect class=${m} x="${d}%" y="4" width="${h(a,t)}%" height="10" rx="2" />`}),o=`${h(n??0,t)}%`;return s`<svg class="bar" aria-hidden="true">
    <rect class="track" y="4" width="100%" height="10" rx="2" />${r}${n===void 0?x:l`<line x1=${o} x2=${o} y2="18" />`}
  </svg>`}var v=e=>s`<ul class="legend">${e.map(([t,n,i])=>s`<li class=${i}>${t} <strong>${n}</strong></li>`)}</ul>`,c={left:44,right:404,top:12,bottom:212},g=({ticks:e},t,n)=>i=>{let[r=0,o=1]=[e[0],e.at(-1)];return t+(i-r)/(o-r)*(n-t)};function b(e,t,n,i){let[r,o]=[g(t,c.left,c.right),g(n,c.bottom,c.top)];return s`<svg class="chart" viewBox="0 0 424 252" role="img" aria-label=${e}>
    ${n.ticks.map(a=>l`<path class="grid" d="M${c.left} ${o(a)}H${c.right}" /><text x=${c.left-6} y=${o(a)+4} text-anchor="end">${n.format(a)}</text>`)}
    ${t.ticks.map(a=>l`<text x=${r(a)} y=${c.bottom+17} text-anchor="middle">${t.format(a)}</text>`)}
    <text x=${(c.left+c.right)/2} y="248" text-anchor="middle">${t.title}</text>
    ${i(r,o)}
  </svg>`}function p(e,t){let n=Math.max(1,(t-e)/5),i=10**Math.floor(Math.log10(n)),r=i*([1,2,5].find(a=>a*i>=n)??10),o=Math.floor(e/r);return Array.from({length:Math.max(1,Math.ceil(t/r)-o)+1},(a,m)=>(o+m)*r)}function w(e,t,n){let i={ticks:p(0,n.length-1),title:t,format:$},r={ticks:p(Math.min(...n),Math.max(...n)),title:e,format:a=>String(a)},o=n.at(-1)??0;return b(`${e}, from ${$(n[0]??0)} to ${$(o)}`,i,r,(a,m)=>l`<polyline points=${n.map((d,f)=>`${a(f)},${m(d)}`).join(" ")} /><circle cx=${a(n.length-1)} cy=${m(o)} r="3.5" />`)}function A(e){let t={ticks:[0,.25,.5,.75,1],title:"Stated probability",format:u},n=r=>`stated ${u(r.stated)}, right in ${u(r.right)} of ${r.n}`,i=Math.max(...e.map(r=>r.n));return b(`Calibration: ${e.map(n).join("; ")}`,t,t,(r,o)=>l`<path class="ideal" d="M${r(0)} ${o(0)}L${r(1)} ${o(1)}" />
      ${e.map(a=>l`<circle cx=${r(a.stated)} cy=${o(a.right)} r=${3+6*Math.sqrt(a.n/i)}><title>${n(a)}</title></circle>`)}`)}function C(e,t,n){let i=r=>t[r]?.startsWith(">")?"numeric":"";return s`<div class="scroll" role="group" aria-label=${e} tabindex="0">
    <table>
      <thead><tr>${t.map((r,o)=>s`<th scope="col" class=${i(o)}>${r.replace(/^>/,"")}</th>`)}</tr></thead>
      <tbody>${n.map(r=>s`<tr>${r.map((o,a)=>s`<td class=${i(a)}>${o}</td>`)}</tr>`)}</tbody>
    </table>
  </div>`}var T=e=>s`<dl class="stats">${e.map(([t,n,i])=>s`<div class="card"><dt>${t}</dt><dd>${n}</dd><dd class="muted">${i}</dd></div>`)}</dl>`;export{k as a,v as b,w as c,A as d,C as e,T as f};
