package control

import "testing"

func TestSeveralDomains(t *testing.T) {
	for text, good := range map[string]bool{"s3.a.test, S3.b.test": true, "a.test eu.a.test": false, "a.test a.test": false, "0.0.1 a.test": false, "a.test b_": false} {
		value, err := NormalizeSetting(string(S3Domain), text)
		c := ConfigSet{Values: map[string]string{string(S3Domain): value}}
		if err == nil {
			err = Check(c)
		}
		if (err == nil) != good {
			t.Errorf("%q: got %q, %v", text, value, err)
		}
		if err := CheckState(NewView(), c); good && err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
}
