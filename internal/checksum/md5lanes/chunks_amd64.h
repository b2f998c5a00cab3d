// The body of hashAVX2 and hashAVX512, which differ only in the steps F, G, H and I.

	MOVQ chunks+8(FP), R13
	MOVQ 0(R13), AX
	MOVQ 8(R13), BX
	MOVQ 16(R13), CX
	MOVQ 24(R13), DX
	MOVQ 32(R13), SI
	MOVQ 40(R13), DI
	MOVQ 48(R13), R8
	MOVQ 56(R13), R9
	MOVQ s+0(FP), R13
	XORQ R10, R10
	LEAQ ·sines(SB), R11
	LEAQ 31(SP), R12
	ANDQ $-32, R12

	VMOVDQU  0(R13), Y0
	VMOVDQU  32(R13), Y1
	VMOVDQU  64(R13), Y2
	VMOVDQU  96(R13), Y3
	VPCMPEQD Y14, Y14, Y14

block:
	GATHER(0)
	GATHER(16)
	GATHER(32)
	GATHER(48)
	VMOVDQA Y0, Y4
	VMOVDQA Y1, Y5
	VMOVDQA Y2, Y6
	VMOVDQA Y3, Y7

	F(Y0, Y1, Y2, Y3, 0, 7, 0)
	F(Y3, Y0, Y1, Y2, 1, 12, 1)
	F(Y2, Y3, Y0, Y1, 2, 17, 2)
	F(Y1, Y2, Y3, Y0, 3, 22, 3)
	F(Y0, Y1, Y2, Y3, 4, 7, 4)
	F(Y3, Y0, Y1, Y2, 5, 12, 5)
	F(Y2, Y3, Y0, Y1, 6, 17, 6)
	F(Y1, Y2, Y3, Y0, 7, 22, 7)
	F(Y0, Y1, Y2, Y3, 8, 7, 8)
	F(Y3, Y0, Y1, Y2, 9, 12, 9)
	F(Y2, Y3, Y0, Y1, 10, 17, 10)
	F(Y1, Y2, Y3, Y0, 11, 22, 11)
	F(Y0, Y1, Y2, Y3, 12, 7, 12)
	F(Y3, Y0, Y1, Y2, 13, 12, 13)
	F(Y2, Y3, Y0, Y1, 14, 17, 14)
	F(Y1, Y2, Y3, Y0, 15, 22, 15)

	G(Y0, Y1, Y2, Y3, 1, 5, 16)
	G(Y3, Y0, Y1, Y2, 6, 9, 17)
	G(Y2, Y3, Y0, Y1, 11, 14, 18)
	G(Y1, Y2, Y3, Y0, 0, 20, 19)
	G(Y0, Y1, Y2, Y3, 5, 5, 20)
	G(Y3, Y0, Y1, Y2, 10, 9, 21)
	G(Y2, Y3, Y0, Y1, 15, 14, 22)
	G(Y1, Y2, Y3, Y0, 4, 20, 23)
	G(Y0, Y1, Y2, Y3, 9, 5, 24)
	G(Y3, Y0, Y1, Y2, 14, 9, 25)
	G(Y2, Y3, Y0, Y1, 3, 14, 26)
	G(Y1, Y2, Y3, Y0, 8, 20, 27)
	G(Y0, Y1, Y2, Y3, 13, 5, 28)
	G(Y3, Y0, Y1, Y2, 2, 9, 29)
	G(Y2, Y3, Y0, Y1, 7, 14, 30)
	G(Y1, Y2, Y3, Y0, 12, 20, 31)

	H(Y0, Y1, Y2, Y3, 5, 4, 32)
	H(Y3, Y0, Y1, Y2, 8, 11, 33)
	H(Y2, Y3, Y0, Y1, 11, 16, 34)
	H(Y1, Y2, Y3, Y0, 14, 23, 35)
	H(Y0, Y1, Y2, Y3, 1, 4, 36)
	H(Y3, Y0, Y1, Y2, 4, 11, 37)
	H(Y2, Y3, Y0, Y1, 7, 16, 38)
	H(Y1, Y2, Y3, Y0, 10, 23, 39)
	H(Y0, Y1, Y2, Y3, 13, 4, 40)
	H(Y3, Y0, Y1, Y2, 0, 11, 41)
	H(Y2, Y3, Y0, Y1, 3, 16, 42)
	H(Y1, Y2, Y3, Y0, 6, 23, 43)
	H(Y0, Y1, Y2, Y3, 9, 4, 44)
	H(Y3, Y0, Y1, Y2, 12, 11, 45)
	H(Y2, Y3, Y0, Y1, 15, 16, 46)
	H(Y1, Y2, Y3, Y0, 2, 23, 47)

	I(Y0, Y1, Y2, Y3, 0, 6, 48)
	I(Y3, Y0, Y1, Y2, 7, 10, 49)
	I(Y2, Y3, Y0, Y1, 14, 15, 50)
	I(Y1, Y2, Y3, Y0, 5, 21, 51)
	I(Y0, Y1, Y2, Y3, 12, 6, 52)
	I(Y3, Y0, Y1, Y2, 3, 10, 53)
	I(Y2, Y3, Y0, Y1, 10, 15, 54)
	I(Y1, Y2, Y3, Y0, 1, 21, 55)
	I(Y0, Y1, Y2, Y3, 8, 6, 56)
	I(Y3, Y0, Y1, Y2, 15, 10, 57)
	I(Y2, Y3, Y0, Y1, 6, 15, 58)
	I(Y1, Y2, Y3, Y0, 13, 21, 59)
	I(Y0, Y1, Y2, Y3, 4, 6, 60)
	I(Y3, Y0, Y1, Y2, 11, 10, 61)
	I(Y2, Y3, Y0, Y1, 2, 15, 62)
	I(Y1, Y2, Y3, Y0, 9, 21, 63)

	VPADDD Y4, Y0, Y0
	VPADDD Y5, Y1, Y1
	VPADDD Y6, Y2, Y2
	VPADDD Y7, Y3, Y3
	ADDQ   $64, R10
	CMPQ   R10, $const_chunkBytes
	JB     block

	VMOVDQU Y0, 0(R13)
	VMOVDQU Y1, 32(R13)
	VMOVDQU Y2, 64(R13)
	VMOVDQU Y3, 96(R13)
	VZEROUPPER
	RET
