package deliberatic

// unused has a note for each field of an opening that the round accepts and never reads. Refusing them
// would break programs that send them. mayReview says whether the round can go to a human.
func (b OpenBody) unused(r *Round, mayReview bool) (notes []string) {
	byVoices := " has no effect under track-record, which weighs participants and not arguments"
	if r.Method == Merit {
		byVoices = " has no effect under merit, whose parameters are fixed"
	}
	voices, fixed := usesVoices(r.Method), b.contradiction(r.RequiredMethod)
	for _, field := range []struct {
		unused bool
		note   string
	}{
		{voices && b.GammaPlus != nil, "gamma_plus" + byVoices},
		{voices && b.GammaMinus != nil, "gamma_minus" + byVoices},
		{voices && b.WeightMethod != "", "weight_method" + byVoices},
		{voices && b.EmptyWeight != nil, "empty_weight" + byVoices},
		{!mayReview && b.Windows.Review != 0, "the review window has no effect unless on_rejected is human"},
		{b.Method == Specification && !r.literalElo(), "ratings keep the zero-sum rule, which only a constitution can change"},
		{fixed != "", fixed + " has no effect, because the constitution requires the method " + r.RequiredMethod},
	} {
		if field.unused {
			notes = append(notes, field.note)
		}
	}
	return notes
}
