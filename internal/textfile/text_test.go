package textfile

import "testing"

func TestDecode(t *testing.T) {
	for _, s := range []string{"é\nb\n", "\ufeffé\r\nb\r\n", "\xff\xfe\xe9\x00\r\x00\n\x00b\x00\n\x00", "\xfe\xff\x00\xe9\x00\n\x00b\x00\n"} {
		if got := string(Decode([]byte(s))); got != "é\nb\n" {
			t.Errorf("Decode(%q) = %q", s, got)
		}
	}
}
