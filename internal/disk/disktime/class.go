package disktime

import "context"

// Class says whom an operation serves. The values are sent between nodes.
type Class uint8

// Rescue, Repair and Move share one account, in which the earlier class goes first.
const (
	Client Class = 0 // a request waits for it
	Rescue Class = 1 // restores redundancy to data that has none left
	Repair Class = 2 // restores redundancy to data that has some left
	Move   Class = 3 // moves data that has its full redundancy
	Upkeep Class = 4 // vacuum, inspection and packing

	classes = 5
)

// ForRepair returns the class for repairing data that can still survive so many failures.
func ForRepair(tolerance int) Class {
	if tolerance <= 0 {
		return Rescue
	}
	return Repair
}

type classKey struct{}

// With returns a context whose disk operations have a class. A class of a later release counts as Upkeep.
func With(ctx context.Context, class Class) context.Context {
	return context.WithValue(ctx, classKey{}, min(class, Upkeep))
}

// Of returns the class of a context. The default is Client.
func Of(ctx context.Context) Class {
	class, _ := ctx.Value(classKey{}).(Class)
	return class
}
