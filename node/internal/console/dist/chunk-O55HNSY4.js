import{c as t}from"./chunk-O4N56WCP.js";function c(n,d,r){let s=a=>d[a]?.startsWith(">")?"numeric":"";return t`<div class="scroll" role="group" aria-label=${n} tabindex="0">
    <table>
      <thead><tr>${d.map((a,l)=>t`<th scope="col" class=${s(l)}>${a.replace(/^>/,"")}</th>`)}</tr></thead>
      <tbody>${r.map(a=>t`<tr>${a.map((l,e)=>t`<td class=${s(e)}>${l}</td>`)}</tr>`)}</tbody>
    </table>
  </div>`}var i=n=>t`<dl class="stats">${n.map(([d,r,s])=>t`<div class="card"><dt>${d}</dt><dd>${r}</dd><dd class="muted">${s}</dd></div>`)}</dl>`;export{c as a,i as b};
