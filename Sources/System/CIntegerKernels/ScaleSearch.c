// The inner loops of the search for scales: a layer's output in integers, reduced to the sums of its cosine.
#include <string.h>

#include "CIntegerKernels.h"

#pragma STDC FP_CONTRACT OFF

#define INLINE static inline __attribute__((always_inline))

enum { CHANNELS = SEARCH_PANEL_CHANNELS, TILE_ROWS = 4, BLOCK_ROWS = 64 };

typedef void tile_product(const int16_t *const *rows, const int16_t *panel, size_t depth,
                          int32_t sums[TILE_ROWS][CHANNELS]);

INLINE void round_levels(const float *restrict values, size_t count, const double *restrict multipliers, double limit,
                         int16_t *restrict levels) {
  for (size_t start = 0; start < count; start += 2 * CHANNELS) {
#pragma clang loop unroll(disable) vectorize_width(8)
    for (size_t i = 0; i < 2 * CHANNELS; i++) {
      double x = values[start + i] * multipliers[i];
      x = x > -limit ? x : -limit;
      x = x < limit ? x : limit;
      levels[start + i] = (int16_t)(int32_t)__builtin_rint(x);
    }
  }
}

INLINE void cosine_sums(tile_product *tile, const int16_t *input, size_t rows, size_t depth, const int16_t *panels,
                        size_t channels, const double *restrict scales, const double *restrict bias,
                        const float *restrict target, double *restrict products, double *restrict squares) {
  for (size_t block = 0; block < rows; block += BLOCK_ROWS) {
    for (size_t first = 0; first < channels; first += CHANNELS) {
      for (size_t row = block; row < rows && row < block + BLOCK_ROWS; row += TILE_ROWS) {
        const int16_t *lines[TILE_ROWS];
        for (size_t r = 0; r < TILE_ROWS; r++) lines[r] = input + (row + r < rows ? row + r : row) * depth;
        int32_t sums[TILE_ROWS][CHANNELS];
        tile(lines, panels + first * depth, depth, sums);
        for (size_t r = 0; r < TILE_ROWS && row + r < rows; r++) {
#pragma clang loop unroll(disable) vectorize_width(8)
          for (size_t c = 0; c < CHANNELS; c++) {
            double y = sums[r][c] * scales[first + c] + bias[first + c];
            products[first + c] += y * target[(row + r) * channels + first + c];
            squares[first + c] += y * y;
          }
        }
      }
    }
  }
}

static void tile_portable(const int16_t *const *rows, const int16_t *panel, size_t depth,
                          int32_t sums[TILE_ROWS][CHANNELS]) {
  memset(sums, 0, sizeof(int32_t[TILE_ROWS][CHANNELS]));
  for (size_t k = 0; k < depth; k += 2, panel += 2 * CHANNELS) {
    for (size_t r = 0; r < TILE_ROWS; r++) {
      for (size_t c = 0; c < CHANNELS; c++) sums[r][c] += rows[r][k] * panel[2 * c] + rows[r][k + 1] * panel[2 * c + 1];
    }
  }
}

#if defined(__x86_64__)
#include <immintrin.h>
#define AVX2 __attribute__((target("avx2")))

AVX2 static void tile_avx2(const int16_t *const *rows, const int16_t *panel, size_t depth,
                           int32_t sums[TILE_ROWS][CHANNELS]) {
  __m256i lanes[TILE_ROWS][2] = {0};
#pragma clang loop unroll_count(2)
  for (size_t k = 0; k < depth; k += 2, panel += 2 * CHANNELS) {
    __m256i low = _mm256_loadu_si256((const __m256i *)(const void *)panel);
    __m256i high = _mm256_loadu_si256((const __m256i *)(const void *)(panel + CHANNELS));
#pragma clang loop unroll(full)
    for (size_t r = 0; r < TILE_ROWS; r++) {
      int32_t pair;
      memcpy(&pair, rows[r] + k, sizeof pair);
      __m256i x = _mm256_set1_epi32(pair);
      lanes[r][0] = _mm256_add_epi32(lanes[r][0], _mm256_madd_epi16(x, low));
      lanes[r][1] = _mm256_add_epi32(lanes[r][1], _mm256_madd_epi16(x, high));
    }
  }
  memcpy(sums, lanes, sizeof lanes);
}

AVX2 static void round_avx2(const float *values, size_t count, const double *multipliers, double limit,
                            int16_t *levels) {
  round_levels(values, count, multipliers, limit, levels);
}

AVX2 static void sums_avx2(const int16_t *input, size_t rows, size_t depth, const int16_t *panels, size_t channels,
                           const double *scales, const double *bias, const float *target, double *products,
                           double *squares) {
  cosine_sums(tile_avx2, input, rows, depth, panels, channels, scales, bias, target, products, squares);
}
#endif

void search_round(integer_path path, const float *values, size_t count, const double *multipliers, double limit,
                  int16_t *levels) {
#if defined(__x86_64__)
  if (path != INTEGER_PATH_PORTABLE) return round_avx2(values, count, multipliers, limit, levels);
#endif
  (void)path;
  round_levels(values, count, multipliers, limit, levels);
}

void search_cosine_sums(integer_path path, const int16_t *input, size_t rows, size_t depth, const int16_t *panels,
                        size_t channels, const double *scales, const double *bias, const float *target,
                        double *products, double *squares) {
#if defined(__x86_64__)
  if (path != INTEGER_PATH_PORTABLE)
    return sums_avx2(input, rows, depth, panels, channels, scales, bias, target, products, squares);
#endif
  (void)path;
  cosine_sums(tile_portable, input, rows, depth, panels, channels, scales, bias, target, products, squares);
}
