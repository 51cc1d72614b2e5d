package verdict

import "strings"

// noteCause records one of the errors behind a symptom.
func (o *Outcome) noteCause(kind Kind, group, message string) {
	if o.onlyRefused == nil {
		o.onlyRefused = map[string]bool{}
	}
	id := Symptom{Kind: kind, Group: group}.ID()
	soFar, isKnown := o.onlyRefused[id]
	o.onlyRefused[id] = (soFar || !isKnown) && strings.Contains(strings.ToLower(message), overloaded)
}

// isJustifiedRefusal reports whether the subject cleanly refused calls that the reference could serve only with more
// memory than the subject had.
func isJustifiedRefusal(symptom Symptom, subject, reference Outcome) bool {
	return subject.onlyRefused[symptom.ID()] && subject.limitMiB > 0 && reference.PeakMiB > subject.limitMiB
}
