package policy

import (
	"fmt"
	"testing"
)

func TestNormalizeDatesRewritesOnlyTheValuesOfDateConditions(t *testing.T) {
	const form = `{"Statement": [{"Sid": "2027-03-01 14:00", "Effect": "Allow", "Action": "s3:*", "Resource": "*", "Condition": {
		"DateLessThan": {"aws:CurrentTime": %s}, "StringEquals": {"s3:prefix": "2027-03-01 14:00"}}}]}`
	for typed, want := range map[string]string{
		`"2027-03-01 14:00"`:                           `"2027-03-01T14:00:00Z"`,
		`["2027-03-01 14:00:05 +01:00", "2027-03-02"]`: `["2027-03-01T14:00:05+01:00", "2027-03-02"]`,
		`"1800000000"`:                                 `"1800000000"`,
	} {
		got := NormalizeDates(fmt.Appendf(nil, form, typed))
		if string(got) != fmt.Sprintf(form, want) {
			t.Errorf("%s: got %s, want %s", typed, got, want)
		}
		if p, err := Parse(got); err != nil || p.Check() != nil {
			t.Errorf("%s: the result is refused", typed)
		}
	}
	for _, text := range []string{"", `{"Condition":{"DateLessThan":{"k":"2027-03-01 14:00"`, fmt.Sprintf(form, `"01/03/2027"`)} {
		if got := NormalizeDates([]byte(text)); string(got) != text {
			t.Errorf("got %s, want it unchanged", got)
		}
	}
}
