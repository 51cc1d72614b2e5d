package verdict

import "fmt"

// Fewer calls than this are too few to compare.
const leastComparableWork = 20

// Proofs returns the symptoms that need neither a reference nor a second run.
func (o Outcome) Proofs() []Symptom {
	return filter(o.Symptoms, func(s Symptom) bool { return o.IsNetcd && s.Kind.isProof() })
}

// Suspicions returns the symptoms that count if they repeat and the reference does not have them. These include each
// group that completed less than half of what it offered. No reference could double the work of any other group.
func (o Outcome) Suspicions() []Symptom {
	suspicions := filter(o.Symptoms, func(s Symptom) bool {
		if o.IsNetcd {
			return !s.Kind.isProof()
		}
		return !s.Kind.isUsualForEtcd()
	})
	for _, work := range o.Work {
		detail := fmt.Sprintf("%d of %d calls were completed in %s", work.Completed, work.Offered, work.Period)
		lag := Symptom{LessWork, work.Group, detail}
		if 2*work.Completed < work.Offered && !Contains(suspicions, lag.ID()) {
			suspicions = append(suspicions, lag)
		}
	}
	return suspicions
}

// Differences returns the subject's suspicions from which the reference is clearly free.
func Differences(subject, reference Outcome) (differences []Symptom) {
	for _, symptom := range subject.Suspicions() {
		switch {
		case Contains(reference.Symptoms, symptom.ID()) || Contains(reference.Doubts, symptom.ID()):
			continue
		case subject.IsNetcd && (symptom.Kind == Hang || symptom.Kind == Leftover):
			// netcd promises to have neither, even where etcd does not survive.
		case reference.Aborted || isJustifiedRefusal(symptom, subject, reference):
			continue
		case symptom.Kind == LessWork:
			if symptom.Detail = compareWork(symptom.Group, subject, reference); symptom.Detail == "" {
				continue
			}
		}
		differences = append(differences, symptom)
	}
	return differences
}

// compareWork describes a period in which the group did less than half as much as with the reference, if it has one.
func compareWork(group string, subject, reference Outcome) string {
	for _, ours := range subject.Work {
		for _, theirs := range reference.Work {
			if ours.Group != group || theirs.Group != group || ours.Period != theirs.Period {
				continue
			}
			if 2*ours.Completed < ours.Offered && 2*ours.Completed < theirs.Completed &&
				theirs.Completed >= leastComparableWork {
				return fmt.Sprintf("%d calls were completed in %s, and %d with the reference",
					ours.Completed, ours.Period, theirs.Completed)
			}
		}
	}
	return ""
}

// Judgment is the result of all runs of one workload.
type Judgment struct {
	Failures  []Symptom
	Reference *Outcome // This is nil if no run of the reference was needed.
}

// Judge runs the subject, and goes on with the reference and the subject in turns while a suspicion remains, up to the
// given number of runs. A suspicion becomes a failure if it distinguishes every run of the subject from every run of
// the reference.
func Judge(runs int, runSubject, runReference func() (Outcome, error)) (judgment Judgment, err error) {
	var subjects, references []Outcome
	var suspicions []Symptom
	for run := 0; run < runs; run++ {
		var outcome Outcome
		if run%2 == 0 {
			outcome, err = runSubject()
			subjects = append(subjects, outcome)
			judgment.Failures = append(judgment.Failures, except(outcome.Proofs(), judgment.Failures)...)
		} else {
			outcome, err = runReference()
			references = append(references, outcome)
			judgment.Reference = &references[0]
		}
		if err != nil {
			return judgment, err
		}
		suspicions = remaining(subjects, references)
		if len(suspicions) == 0 && (len(judgment.Failures) == 0 || len(references) > 0) {
			break
		}
	}
	judgment.Failures = append(judgment.Failures, suspicions...)
	return judgment, nil
}

func remaining(subjects, references []Outcome) []Symptom {
	suspicions := subjects[0].Suspicions()
	for _, subject := range subjects {
		for _, reference := range references {
			earlier, latest := suspicions, Differences(subject, reference)
			suspicions = filter(latest, func(s Symptom) bool { return Contains(earlier, s.ID()) })
		}
	}
	return suspicions
}

func except(symptoms, known []Symptom) []Symptom {
	return filter(symptoms, func(s Symptom) bool { return !Contains(known, s.ID()) })
}

func filter(symptoms []Symptom, keep func(Symptom) bool) (kept []Symptom) {
	for _, symptom := range symptoms {
		if keep(symptom) {
			kept = append(kept, symptom)
		}
	}
	return kept
}
