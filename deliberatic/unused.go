package deliberatic

// unused has a note for each field of an opening that the round accepts and never reads. Refusing them
// would break programs that send them. mayReview says whether the round can go to a human.
func (b OpenBody) unused(mayReview bool) (notes []string) {
	const byVoices = " has no effect under track-record, which weighs participants and not arguments"
	voices := b.Method == TrackRecord
	for _, field := range []struct {
		unused bool
		note   string
	}{
		{voices && b.GammaPlus != nil, "gamma_plus" + byVoices},
		{voices && b.GammaMinus != nil, "gamma_minus" + byVoices},
		{voices && b.WeightMethod != "", "weight_method" + byVoices},
		{voices && b.EmptyWeight != nil, "empty_weight" + byVoices},
		{!mayReview && b.Windows.Review != 0, "the review window has no effect unless on_rejected is human"},
	} {
		if field.unused {
			notes = append(notes, field.note)
		}
	}
	return notes
}
