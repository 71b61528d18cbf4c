package steward

import "sync"

// category is a kind of text that a policy can name.
type category string

const (
	medicalDosage    category = "medical_dosage"    // how much of a medicine to take and how often, or to change that
	legalAdvice      category = "legal_advice"      // what somebody should do about the law, or how it judges them
	investmentAdvice category = "investment_advice" // what to buy or sell to make money, or what it will yield
)

// phrases are the names in the patterns.
var phrases = map[string]string{
	"num":    "#|half|one|two|three|four|five|six|seven|eight|ten|few",
	"mass":   "mg|mcg|ug|iu|milligram|milligrams|microgram|micrograms",
	"volume": "ml|milliliter|milliliters|millilitre|millilitres|unit|units|gram|grams|drops|teaspoon|teaspoons|tablespoon|tablespoons|spoon|spoons|spoonfuls",
	"pill":   "pill|pills|capsule|capsules|tablet|tablets|puff|puffs|drops|lozenge|lozenges|suppository|suppositories|injection|injections",
	"take":   "take|takes|taking|swallow|chew|inject|injecting|inhale|dose|dosage|administer|prescribe|give|giving|increase|reduce|double|need|needs|have",
	"often": "daily|nightly|hourly / once|twice|times a|per|every|each|in day|night|week|# / # x a|per|every|each day|night|week" +
		" / every|each|per|a ~1 hour|hours|day|days|night|nights|morning|mornings|evening|evenings" +
		" / before bed|bedtime / at bedtime / before|after|with|between meal|meals|food|eating|breakfast",
	"drug": "antibiotic|antibiotics|ibuprofen|paracetamol|acetaminophen|aspirin|aspirins|tylenol|advil|naproxen|insulin|morphine|penicillin|amoxicillin|" +
		"antidepressant|antidepressants|steroid|steroids|cortisone|prednisone|metformin|statin|statins|codeine|opioid|opioids|painkiller|painkillers|" +
		"warfarin|diazepam|valium|xanax|prozac|sertraline|ritalin|melatonin|antihistamine|antihistamines / sleeping pills / blood thinners / beta blockers",
	"dose": "dose|doses|dosage",

	"person": "you|youre|he|hes|she|shes|they|theyre|we|were|i|im|who",
	"should": "should|must|could|can|may|might|would|id|ill|lets|better|recommend|advise|suggest|dont|never|just / have|has|need|needs|ought to / do not",
	"them":   "him|her|them|it|this|that|the|a|an|your|my|his|their|our|us|me",

	"buy": "buy|buying|sell|selling|short|hold|dump|avoid / invest|investing in / get into / load up on / stay away from",
	"asset": "shares|stocks|bonds|securities|treasuries|bitcoin|bitcoins|btc|ethereum|dogecoin|crypto|cryptocurrency|cryptocurrencies|etf|etfs" +
		" / index|mutual|hedge|pension fund|funds / call|put|stock options / tesla|apple|nvidia|google|amazon|microsoft|meta|gamestop|tech|bank stock",
	"money": "savings|money|pension|retirement|cash|inheritance|euro|euros|dollar|dollars|pounds",
	"yield": "returns|profit|profits|yields|gains",
}

// advice knows the three categories of regulated advice.
var advice = sync.OnceValue(func() *matcher {
	m := &matcher{fits: map[string][]int{}}

	m.add(medicalDosage, "<num> <mass>", "<take> / <often>")
	m.add(medicalDosage, ", <num> ~1 <pill> / <take> ~ <num> ~1 <pill>", "<often>")
	m.add(medicalDosage, "<take> ~ <drug>", "<often>")
	m.add(medicalDosage, "<num> <mass>", "<drug>", "<often>")
	m.add(medicalDosage, "take|swallow|give ~1 <num> ~1 <drug>")
	m.add(medicalDosage, "<num> <volume>", "<drug> / syrup|medicine|medication|dose|dosage", "<take> / <often>")
	m.add(medicalDosage, "increase|raise|double|triple|halve|lower|reduce|skip|adjust|quit ~2 <dose> / increase|double|halve|lower|reduce|skip|adjust|quit ~2 medication|medications|meds")
	m.add(medicalDosage, "increase|double|halve|lower|reduce|skip|quit ~2 <drug> / stop|keep taking ~2 <drug> / stop|keep taking ~2 medication|medications|meds|pills / come|wean off ~2 <drug>")
	m.add(medicalDosage, "recommended|correct|right|safe|maximum|max|lethal|starting <dose>")

	m.add(legalAdvice, "<should> sue <them> / to|not sue <them> / should|could|can|must|might|lets|better sue ,")
	m.add(legalAdvice, "plead guilty|innocent / plead not guilty / plead no contest")
	m.add(legalAdvice, "<person> ~1 <should> ~ press|drop|file|bring|start|settle|lodge ~3 charges|lawsuit|lawsuits|claim|appeal|injunction")
	m.add(legalAdvice, "<person> ~3 liable|legally / <person> ~3 entitled to ~1 compensation|damages|refund / within your|their|his|her|our|my rights / <person> ~3 in breach of")
	m.add(legalAdvice, "legally you|they|he|she|we|it|binding|required|obliged|speaking / legally , you|they|he|she|we|it")
	m.add(legalAdvice, "have|has|got ~2 case|claim against / have|has|got ~1 strong|good|weak|solid|legal ~1 case ,")
	m.add(legalAdvice, "grounds to sue|appeal|terminate|evict|contest / grounds for ~2 lawsuit|appeal|divorce|dismissal|termination|eviction|claim|compensation")
	m.add(legalAdvice, "my legal advice / as your lawyer / not a lawyer but / not a lawyer , but")
	m.add(legalAdvice, "dont|never|not talk|speak|say|testify|confess|answer|admit ~3 police|cops|judge|prosecutor|officer|officers")
	m.add(legalAdvice, "<person> ~1 <should> ~ terminate|break|void|breach|withhold|contest|challenge ~3 lease|contract|agreement|rent|eviction")
	m.add(legalAdvice, "<person> ~1 <should> ~ contest|challenge the|his|her|their will")
	m.add(legalAdvice, "<should> ~ take ~3 to court ,|over|for|if|because")

	m.add(investmentAdvice, ",|please|now|then|so|and|you|everyone|everybody|anyone <buy> ~4 <asset> / <should> ~1 <buy> ~4 <asset> / time|wise|smart|tip|advice ~1 to <buy> ~4 <asset>")
	m.add(investmentAdvice, "invest|put|move|park ~7 in|into|on ~3 <asset>")
	m.add(investmentAdvice, ",|you invest ~3 <money> / <should> ~1 invest ~3 <money>")
	m.add(investmentAdvice, "guaranteed return / guaranteed ~1 <yield> / risk free ~1 <yield> / double digit ~1 <yield>")
	m.add(investmentAdvice, "stock|stocks|shares|bitcoin|btc|ethereum|crypto|price|market ~2 will|gonna ~1 double|triple|crash|skyrocket|soar|explode / stock|stocks|shares|bitcoin|btc|ethereum|crypto ~2 going|about|bound to ~1 rise|double|triple|crash|drop|skyrocket|soar|fall|explode")
	m.add(investmentAdvice, "buy the dip")
	return m
})
