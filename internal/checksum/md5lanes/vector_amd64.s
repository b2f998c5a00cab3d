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

// func hashAVX2(s *state, chunks *[lanes]*[chunkBytes]byte)
TEXT ·hashAVX2(SB), 0, $544-16
#include "chunks_amd64.h"

#undef F
#undef G
#undef H
#undef I

// AVX-512 has one instruction for f and one for the rotation, so a step waits for four instead of five or six.
// Bit 4d + 2c + b of table is f(b, c, d). The registers stay 256 bits wide, because wider ones lower the clock rate.
#define STEP(table, a, b, c, d, k, s, i) \
	BEGIN(a, k, i); \
	VMOVDQA    d, Y9; \
	VPTERNLOGD $table, b, c, Y9; \
	VPADDD     Y9, a, a; \
	VPROLD     $s, a, a; \
	VPADDD     b, a, a

#define F(a, b, c, d, k, s, i) STEP(0xd8, a, b, c, d, k, s, i)
#define G(a, b, c, d, k, s, i) STEP(0xac, a, b, c, d, k, s, i)
#define H(a, b, c, d, k, s, i) STEP(0x96, a, b, c, d, k, s, i)
#define I(a, b, c, d, k, s, i) STEP(0x63, a, b, c, d, k, s, i)

// func hashAVX512(s *state, chunks *[lanes]*[chunkBytes]byte)
TEXT ·hashAVX512(SB), 0, $544-16
#include "chunks_amd64.h"
