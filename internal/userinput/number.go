package userinput

import (
	"errors"
	"fmt"
	"math/big"
	"strconv"
	"strings"
)

// numberMax bounds the length of a value, and so the cost of exact arithmetic on it.
const numberMax = 100

// Bool reads true, yes, on, enabled, 1 and false, no, off, disabled, 0 in any case, and the letters t, y, f and n.
func Bool(s string) (bool, error) {
	switch strings.ToLower(strings.TrimSpace(s)) {
	case "true", "t", "yes", "y", "on", "enabled", "1":
		return true, nil
	case "false", "f", "no", "n", "off", "disabled", "0":
		return false, nil
	}
	return false, fmt.Errorf("%.100q is not a boolean: use true or false", s)
}

// Int reads a decimal integer. It accepts 3.0 and 1e6, which JSON encoders write for whole numbers.
// It refuses 1,000 and 1.000, whose meaning depends on the writer's locale.
func Int(s string) (int64, error) {
	if err := checkUnsigned(s); err != nil {
		return 0, err
	}
	text := strings.TrimSpace(s)
	n, err := strconv.ParseInt(text, 10, 64)
	if err == nil {
		return n, nil
	}
	digits, negative := strings.CutPrefix(text, "-")
	number, rest := cutNumber(digits)
	_, fraction, _ := strings.Cut(digits, ".")
	switch {
	case errors.Is(err, strconv.ErrRange):
		return 0, fmt.Errorf("%.100q is too large for a 64-bit number", s)
	case number != nil && (strings.HasPrefix(rest, ",") || fraction == "000"):
		return 0, fmt.Errorf("%.100q is ambiguous: write a whole number without separators, such as 1000", s)
	case number == nil || rest != "" || !number.IsInt():
		return 0, fmt.Errorf("%.100q is not a whole number", s)
	case !number.Num().IsInt64():
		return 0, fmt.Errorf("%.100q is too large for a 64-bit number", s)
	case negative:
		return -number.Num().Int64(), nil
	}
	return number.Num().Int64(), nil
}

// Percent reads a whole percentage from 0% to 100%. The sign may be left out, except after 1:
// 1 could mean 1% or 100%, as 0.5 could mean 0.5% or 50%.
func Percent(s string) (int, error) {
	if err := checkUnsigned(s); err != nil {
		return 0, err
	}
	text, signed := strings.CutSuffix(strings.TrimSpace(s), "%")
	number, rest := cutNumber(strings.TrimSpace(text))
	switch {
	case number == nil || rest != "":
	case !signed && number.Sign() > 0 && number.Cmp(big.NewRat(1, 1)) <= 0:
		return 0, fmt.Errorf("%.100q is ambiguous: write a percentage with its sign, such as 30%%", s)
	case number.IsInt() && number.Cmp(big.NewRat(100, 1)) <= 0:
		return int(number.Num().Int64()), nil
	}
	return 0, fmt.Errorf("%.100q is not a percentage: use a whole number from 0%% to 100%%", s)
}

// cutNumber reads the non-negative decimal number at the start of s, exactly. It returns nil if there
// is none. An exponent has at most two digits.
func cutNumber(s string) (number *big.Rat, rest string) {
	if len(s) > numberMax {
		return nil, s
	}
	const digits = "0123456789"
	unsigned := strings.TrimPrefix(s, "+")
	rest = strings.TrimLeft(unsigned, digits+".")
	if rest != "" && (rest[0] == 'e' || rest[0] == 'E') {
		exponent := rest[1:]
		if exponent != "" && (exponent[0] == '+' || exponent[0] == '-') {
			exponent = exponent[1:]
		}
		after := strings.TrimLeft(exponent, digits)
		if n := len(exponent) - len(after); n == 1 || n == 2 {
			rest = after
		}
	}
	number, ok := new(big.Rat).SetString(unsigned[:len(unsigned)-len(rest)])
	if !ok {
		return nil, s
	}
	return number, rest
}

// scale returns number times unit, rounded down.
func scale(number *big.Rat, unit int64) *big.Int {
	product := new(big.Int).Mul(number.Num(), big.NewInt(unit))
	return product.Quo(product, number.Denom())
}

// checkUnsigned refuses a leading plus, by which other tools add to the present value.
func checkUnsigned(s string) error {
	if strings.HasPrefix(strings.TrimSpace(s), "+") {
		return fmt.Errorf("%.100q is ambiguous: give the whole amount, without a sign", s)
	}
	return nil
}

func commaError(s string) error {
	return fmt.Errorf("%.100q is ambiguous: use a point for decimals and no thousands separator, as in 1.5 or 1500", s)
}
