import{b as x}from"./chunk-3PB42HKN.js";import{r as j}from"./chunk-WFXAVLOW.js";import{C as N,a as C,h as I,j as Y,n as F,p as b,q as H,r as L,s as W,t as J,v}from"./chunk-4YWAIIS3.js";import"./chunk-7LTOMD5K.js";import"./chunk-GAYNIJRV.js";import{a as u,c as n,f as m,h as $,i as p,j as w,n as f,o as y,p as d,r as k,v as S,y as q}from"./chunk-RXPSTJXB.js";function T({door:i,goal:l,coalition_id:t,room:e,redeem:o,participant:s}){let a=[["You join",n`<strong>${d(i?.title||l||t)}</strong>`]],c=i?.when?[i.when]:i?.slots??[];if(c.length>0){let h=c.map(R=>n`<div>${N(R)}</div>`);a.push([h.length>1?"Possible times":"When",h])}i?.place&&a.push(["Where",d(i.place)]);let g=(i?.job_list??[]).map(({title:h})=>n`<div>${d(h)}</div>`);return g.length>0&&a.push(["Jobs to share",g]),!e&&o.invitation&&a.push(["Acts as",n`<strong>${f(s)}</strong>`]),a}var _=(i,l)=>[["Your seat in",n`<strong>${d(i.goal||l.goal||l.coalition_id)}</strong>`],["Acts as",n`<strong>${f(i.name||l.participant)}</strong>`]];function D(i){if("joined"in i&&i.joined)return m;let l="redeem"in i&&i.redeem.code?i.door?.roles??[]:[],t=i.room?l:i.roles.map(e=>({id:e,label:e}));return t.length<2?t.map(({id:e})=>n`<input type="hidden" name="role" value=${e} />`):n`<fieldset>
    <legend>Your role</legend>
    ${t.map(({id:e,label:o},s)=>n`<label class="choice">
      <input type=${i.room?"radio":"checkbox"} name="role" value=${e} ?checked=${s===0} />${y(o)}
    </label>`)}
  </fieldset>`}var r=class extends j{constructor(){super(...arguments);this.query=""}choose(t){this.choice=t,this.error=void 0,this.confirming(t!==void 0),this.updateComplete.then(()=>this.querySelector("form")?.focus())}async chooseSeat(t){let e=await L(t);this.choose({place:e,seat:{...t,participant:e.participant}})}async read(t){let e=F(t);if(e)return this.chooseSeat(e);try{let o=await H(t);if(o.door?.open===!1)throw new Error("Nobody new can join this room. Ask its organizer.");this.choose({place:o,key:C()})}catch(o){let s=b().find(({code:a})=>a&&t.includes(a));if(!s)throw o;await this.chooseSeat(s)}}async allow(t,e){let o=e.getAll("role"),s="seat"in t?t.seat:await W(t.place,v(e,"name"),o[0],t.key),a=await J(s,this.query,o),c=I(s.room,s.participant);t.place.room&&Y({goal:t.place.goal,...s,...c,token:s.token}),this.leave(a)}seatList(t,e){return e.length===0?m:n`<h3>${t}</h3>
      ${e.map(o=>n`<div role="group" aria-label=${y(o.goal||o.room)}>
        <p>${d(o.goal||o.room)}</p>
        <button type="button" ?disabled=${this.busy} @click=${()=>this.run(()=>this.chooseSeat(o))}>
          <span>Continue as ${f(o.name||o.participant)}</span>
        </button>
      </div>`)}`}chooser(){let t=this.submits(e=>this.read(v(e,"invitation")));return n`<form class="stack" tabindex="-1" @submit=${t}>
      <p>You need no account. You will see what you are joining before you decide.</p>
      <label>Invitation, link or short code
        <input name="invitation" required autocomplete="off" autocapitalize="none" spellcheck="false" />
      </label>
      ${this.failure()}
      <button class="primary" ?disabled=${this.busy}>Next</button>
      ${this.seatList("Or use a seat that you have",b())}
    </form>`}confirmation(t){let e="key"in t,o=e?T(t.place):_(t.seat,t.place),s=b().filter(({room:c})=>c===t.place.coalition_id),a=n`<label>Your name
      <input name="name" required pattern=".*\\S.*" maxlength="40" autocomplete="given-name" />
    </label>`;return n`<form class="stack" tabindex="-1" @submit=${this.submits(c=>this.allow(t,c))}>
      ${S([...o,...x(this.request)])}
      ${e?this.seatList("You have joined already",s):n`<dd-seat-clients .seat=${t.seat}></dd-seat-clients>`}
      ${e&&t.place.door?a:m}
      ${D(t.place)}
      <p>
        The client can read and answer for you there, and nowhere else, until you disconnect it or leave.
        It is told to ask you before it agrees to anything.
      </p>
      ${q("warn","The servers hold your key","This is a hosted seat. Whoever runs one of the cluster's voters could sign for you and read your private answers.")}
      ${this.failure()}
      <div class="actions">
        <button class="primary" ?disabled=${this.busy}>${e?"Join and allow":"Allow"}</button>
        <button type="button" ?disabled=${this.busy} @click=${()=>this.leave(this.request.deny)}>Deny</button>
        <button type="button" ?disabled=${this.busy} @click=${()=>this.choose()}>Back</button>
      </div>
    </form>`}render(){return k("Join a room or a Coalition",this.choice?this.confirmation(this.choice):this.chooser())}};u([p()],r.prototype,"query",2),u([p({attribute:!1})],r.prototype,"request",2),u([p({attribute:!1})],r.prototype,"leave",2),u([p({attribute:!1})],r.prototype,"confirming",2),u([w()],r.prototype,"choice",2),r=u([$("dd-authorize-seat")],r);export{r as AuthorizeSeat};
