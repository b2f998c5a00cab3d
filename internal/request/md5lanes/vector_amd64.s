#include "go_asm.h"
#include "textflag.h"

// MD5 (RFC 1321, section 3.4) in the eight lanes of AVX2.
//
//	Y0-Y3    the words A, B, C, D     AX-DX, SI, DI, R8, R9   the chunks
//	Y4-Y7    those before the block   R10                     the offset of the block
//	Y8-Y13   scratch                  R11                     sines
//	Y14      all ones                 R12                     the block's 16 words, each for all lanes

// GATHER transposes four words of each chunk's block into the words at R12.
#define GATHER(at) \
	VMOVDQU     at(AX)(R10*1), X10; \
	VMOVDQU     at(BX)(R10*1), X11; \
	VMOVDQU     at(CX)(R10*1), X12; \
	VMOVDQU     at(DX)(R10*1), X13; \
	VINSERTI128 $1, at(SI)(R10*1), Y10, Y10; \
	VINSERTI128 $1, at(DI)(R10*1), Y11, Y11; \
	VINSERTI128 $1, at(R8)(R10*1), Y12, Y12; \
	VINSERTI128 $1, at(R9)(R10*1), Y13, Y13; \
	VPUNPCKLDQ  Y11, Y10, Y8; \
	VPUNPCKHDQ  Y11, Y10, Y9; \
	VPUNPCKLDQ  Y13, Y12, Y10; \
	VPUNPCKHDQ  Y13, Y12, Y11; \
	VPUNPCKLQDQ Y10, Y8, Y12; \
	VPUNPCKHQDQ Y10, Y8, Y13; \
	VPUNPCKLQDQ Y11, Y9, Y8; \
	VPUNPCKHQDQ Y11, Y9, Y9; \
	VMOVDQA     Y12, (at*8)(R12); \
	VMOVDQA     Y13, (at*8+32)(R12); \
	VMOVDQA     Y8, (at*8+64)(R12); \
	VMOVDQA     Y9, (at*8+96)(R12)

// A step is a = b + ((a + word k + sine i + f(b, c, d)) <<< s). Only b has just been computed, so it is used last.
#define BEGIN(a, k, i) \
	VPBROADCASTD (i*4)(R11), Y8; \
	VPADDD       (k*32)(R12), Y8, Y8; \
	VPADDD       Y8, a, a

// FINISH expects f in Y9.
#define FINISH(a, b, s) \
	VPADDD Y9, a, a; \
	VPSLLD $s, a, Y8; \
	VPSRLD $(32-s), a, a; \
	VPOR   Y8, a, a; \
	VPADDD b, a, a

#define F(a, b, c, d, k, s, i) \
	BEGIN(a, k, i); \
	VPXOR c, d, Y9; \
	VPAND b, Y9, Y9; \
	VPXOR d, Y9, Y9; \
	FINISH(a, b, s)

// The two terms of G have no bit in common, so they can be added one after the other.
#define G(a, b, c, d, k, s, i) \
	BEGIN(a, k, i); \
	VPANDN c, d, Y9; \
	VPADDD Y9, a, a; \
	VPAND  b, d, Y9; \
	FINISH(a, b, s)

#define H(a, b, c, d, k, s, i) \
	BEGIN(a, k, i); \
	VPXOR c, d, Y9; \
	VPXOR b, Y9, Y9; \
	FINISH(a, b, s)

#define I(a, b, c, d, k, s, i) \
	BEGIN(a, k, i); \
	VPXOR Y14, d, Y9; \
	VPOR  b, Y9, Y9; \
	VPXOR c, Y9, Y9; \
	FINISH(a, b, s)

// func hashChunks(s *state, chunks *[lanes]*[chunkBytes]byte)
TEXT ·hashChunks(SB), 0, $544-16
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
