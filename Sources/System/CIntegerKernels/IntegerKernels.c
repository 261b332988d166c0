// The loops of CIntegerKernels.h. Each is written once as plain C and compiled for every path, except for the product
// of panels, where the wider paths name their instructions.
#include <string.h>

#include "CIntegerKernels.h"

// A product and a sum in float are two roundings on every path.
#pragma STDC FP_CONTRACT OFF

#define INLINE static inline __attribute__((always_inline))

#if defined(__x86_64__)
#include <immintrin.h>
#define AVX2 __attribute__((target("avx2")))
#define VNNI __attribute__((target("avx512f,avx512bw,avx512vl,avx512dq,avx512vnni")))
#endif

integer_path integer_best_path(void) {
#if defined(__x86_64__)
  __builtin_cpu_init();
  if (__builtin_cpu_supports("avx512f") && __builtin_cpu_supports("avx512bw") && __builtin_cpu_supports("avx512vl") &&
      __builtin_cpu_supports("avx512dq") && __builtin_cpu_supports("avx512vnni"))
    return INTEGER_PATH_VNNI;
  if (__builtin_cpu_supports("avx2")) return INTEGER_PATH_AVX2;
#endif
  return INTEGER_PATH_PORTABLE;
}

// MARK: panels

enum { CHANNELS = INTEGER_PANEL_CHANNELS, TILE = INTEGER_TILE_POSITIONS, WORD = 4 };

#define UNROLLED _Pragma("clang loop unroll(full)")

INLINE int32_t word_at(const char *address) {
  int32_t word;
  memcpy(&word, address, sizeof word);
  return word;
}

/// Half a panel at a time, in vectors of 128 bits, which the compiler maps to whatever the processor has.
static void tile_portable(const char *const *pixels, const ptrdiff_t *offsets, size_t depth, const char *panel,
                          int32_t *sums) {
  typedef int16_t pairs __attribute__((vector_size(16)));
  typedef uint32_t words __attribute__((vector_size(16)));
  typedef int32_t products __attribute__((vector_size(32)));
  for (int first = 0; first < CHANNELS; first += CHANNELS / 2) {
    words lanes[TILE][2] = {0};
    for (size_t k = 0; k < depth; k++) {
      pairs w[2];
      memcpy(w, panel + (k * CHANNELS + (size_t)first) * WORD, sizeof w);
      UNROLLED for (int p = 0; p < TILE; p++) {
        pairs x = (pairs)((words){0} + (uint32_t)word_at(pixels[p] + offsets[k]));
        UNROLLED for (int v = 0; v < 2; v++) {
          products all = __builtin_convertvector(x, products) * __builtin_convertvector(w[v], products);
          lanes[p][v] +=
              (words)(__builtin_shufflevector(all, all, 0, 2, 4, 6) + __builtin_shufflevector(all, all, 1, 3, 5, 7));
        }
      }
    }
    UNROLLED for (int p = 0; p < TILE; p++) memcpy(sums + p * CHANNELS + first, lanes[p], sizeof lanes[p]);
  }
}

#if defined(__x86_64__)

/// The sums take 12 of the 16 registers.
AVX2 static void tile_avx2(const char *const *pixels, const ptrdiff_t *offsets, size_t depth, const char *panel,
                           int32_t *sums) {
  __m256i lanes[TILE][2] = {0};
  for (size_t k = 0; k < depth; k++, panel += CHANNELS * WORD) {
    __m256i low = _mm256_loadu_si256((const __m256i *)(const void *)panel);
    __m256i high = _mm256_loadu_si256((const __m256i *)(const void *)panel + 1);
    UNROLLED for (int p = 0; p < TILE; p++) {
      __m256i x = _mm256_set1_epi32(word_at(pixels[p] + offsets[k]));
      lanes[p][0] = _mm256_add_epi32(lanes[p][0], _mm256_madd_epi16(x, low));
      lanes[p][1] = _mm256_add_epi32(lanes[p][1], _mm256_madd_epi16(x, high));
    }
  }
  memcpy(sums, lanes, sizeof lanes);
}

VNNI static void tile_vnni(const char *const *pixels, const ptrdiff_t *offsets, size_t depth, const char *panel,
                           int32_t *sums) {
  __m512i lanes[TILE] = {0};
  for (size_t k = 0; k < depth; k++, panel += CHANNELS * WORD) {
    __m512i w = _mm512_loadu_si512(panel);
    UNROLLED for (int p = 0; p < TILE; p++) {
      lanes[p] = _mm512_dpbusd_epi32(lanes[p], _mm512_set1_epi32(word_at(pixels[p] + offsets[k])), w);
    }
  }
  memcpy(sums, lanes, sizeof lanes);
}

#endif

void integer_panel_product(integer_path path, const void *image, const ptrdiff_t *starts, size_t positions,
                           const ptrdiff_t *offsets, size_t depth, const void *panel, int32_t *sums) {
  __typeof__(tile_portable) *tile = tile_portable;
#if defined(__x86_64__)
  if (path == INTEGER_PATH_AVX2) tile = tile_avx2;
  if (path == INTEGER_PATH_VNNI) tile = tile_vnni;
#endif
  (void)path;
  for (size_t first = 0; first < positions; first += TILE) {
    const char *pixels[TILE];
    for (size_t p = 0; p < TILE; p++) pixels[p] = (const char *)image + starts[first + p];
    tile(pixels, offsets, depth, panel, sums + first * CHANNELS);
  }
}

void integer_interleave(const uint8_t *restrict bytes, integer_strides strides, size_t positions, size_t channels,
                        size_t element_bytes, size_t pixel_bytes, void *restrict pixels) {
  for (size_t p = 0; p < positions; p++, bytes += strides.position) {
    void *pixel = (char *)pixels + p * pixel_bytes;
    if (element_bytes == 1) {
      for (size_t c = 0; c < channels; c++) ((uint8_t *)pixel)[c] = bytes[c * strides.channel];
    } else {
      for (size_t c = 0; c < channels; c++) ((int16_t *)pixel)[c] = bytes[c * strides.channel];
    }
  }
}

// MARK: loops that a compiler widens by itself

/// Defines `name` with the body `name_body`, compiled for each path.
#if defined(__x86_64__)
#define FOR_EACH_PATH(name, parameters, arguments)                   \
  static void name##_plain parameters { name##_body arguments; }     \
  AVX2 static void name##_avx2 parameters { name##_body arguments; } \
  VNNI static void name##_vnni parameters { name##_body arguments; }
#define DISPATCH(name, path, arguments)                      \
  if (path == INTEGER_PATH_VNNI) name##_vnni arguments;      \
  else if (path == INTEGER_PATH_AVX2) name##_avx2 arguments; \
  else name##_plain arguments
#else
#define FOR_EACH_PATH(name, parameters, arguments) \
  static void name##_plain parameters { name##_body arguments; }
#define DISPATCH(name, path, arguments) \
  (void)path;                           \
  name##_plain arguments
#endif

INLINE void depthwise_body(const char *image, const ptrdiff_t *starts, size_t positions, const ptrdiff_t *offsets,
                           size_t depth, const int16_t *panel, int32_t *sums) {
  typedef int16_t levels __attribute__((vector_size(2 * CHANNELS)));
  typedef int32_t products __attribute__((vector_size(4 * CHANNELS)));
  for (size_t p = 0; p < positions; p++) {
    products sum = {0};
    for (size_t k = 0; k < depth; k++) {
      levels x, w;
      memcpy(&x, image + starts[p] + offsets[k], sizeof x);
      memcpy(&w, panel + k * CHANNELS, sizeof w);
      sum += __builtin_convertvector(x, products) * __builtin_convertvector(w, products);
    }
    memcpy(sums + p * CHANNELS, &sum, sizeof sum);
  }
}
FOR_EACH_PATH(depthwise,
              (const char *image, const ptrdiff_t *starts, size_t positions, const ptrdiff_t *offsets, size_t depth,
               const int16_t *panel, int32_t *restrict sums),
              (image, starts, positions, offsets, depth, panel, sums))

void integer_depthwise_product(integer_path path, const void *image, const ptrdiff_t *starts, size_t positions,
                               const ptrdiff_t *offsets, size_t depth, const void *panel, int32_t *sums) {
  DISPATCH(depthwise, path, (image, starts, positions, offsets, depth, panel, sums));
}

/// The nearest integer, ties to even, of numbers within 2^21 of zero: the sum has no bits left for fractions.
INLINE float nearest(float x) {
  x = x > -0x1p21f ? x : -0x1p21f;
  x = x < 0x1p21f ? x : 0x1p21f;
  return (x + 0x1.8p23f) - 0x1.8p23f;
}

INLINE float nearest_of_double(double x) {
  x = x > -0x1p21 ? x : -0x1p21;
  x = x < 0x1p21 ? x : 0x1p21;
  return (float)((x + 0x1.8p52) - 0x1.8p52);
}

INLINE int32_t byte_of(const integer_rounding *rounding, float x, int multiplies) {
  float level = multiplies ? nearest_of_double((double)x * rounding->multiplier) : nearest(x / rounding->scale);
  level += rounding->zero;
  level = level > rounding->lowest ? level : rounding->lowest;
  level = level < rounding->highest ? level : rounding->highest;
  return (int32_t)(level - rounding->lowest);
}

INLINE void line_body(integer_rounding rounding, const float *line, size_t count, uint8_t *bytes) {
  if (rounding.multiplier != 0) {
    for (size_t p = 0; p < count; p++) bytes[p] = (uint8_t)byte_of(&rounding, line[p], 1);
  } else {
    for (size_t p = 0; p < count; p++) bytes[p] = (uint8_t)byte_of(&rounding, line[p], 0);
  }
}
FOR_EACH_PATH(line, (integer_rounding rounding, const float *restrict line, size_t count, uint8_t *restrict bytes),
              (rounding, line, count, bytes))

void integer_round_line(integer_path path, const integer_rounding *rounding, const float *line, size_t count,
                        uint8_t *bytes) {
  DISPATCH(line, path, (*rounding, line, count, bytes));
}

INLINE void scale_body(const int32_t *sums, size_t positions, size_t channels, const integer_panel_scales *panel,
                       int32_t zero, float scale, integer_strides strides, float *values) {
  int32_t excess[CHANNELS];
  float factors[CHANNELS];
  for (size_t c = 0; c < CHANNELS; c++) {
    excess[c] = zero * panel->weight_sums[c];
    factors[c] = scale * panel->scales[c];
  }
  // The inner loop follows the output.
  if (strides.channel == 1) {
    for (size_t p = 0; p < positions; p++, sums += CHANNELS, values += strides.position) {
#pragma clang loop interleave_count(1)
      for (size_t c = 0; c < channels; c++) values[c] = (float)(sums[c] - excess[c]) * factors[c] + panel->bias[c];
    }
    return;
  }
  for (size_t c = 0; c < channels; c++, sums++, values += strides.channel) {
#pragma clang loop vectorize_width(8) interleave_count(1)
    for (size_t p = 0; p < positions; p++) {
      values[p * strides.position] = (float)(sums[p * CHANNELS] - excess[c]) * factors[c] + panel->bias[c];
    }
  }
}
FOR_EACH_PATH(scale,
              (const int32_t *restrict sums, size_t positions, size_t channels,
               const integer_panel_scales *restrict panel, int32_t zero, float scale, integer_strides strides,
               float *restrict values),
              (sums, positions, channels, panel, zero, scale, strides, values))

void integer_scale_sums(integer_path path, const int32_t *sums, size_t positions, size_t channels,
                        const integer_panel_scales *panel, int32_t zero, float scale, integer_strides strides,
                        float *values) {
  DISPATCH(scale, path, (sums, positions, channels, panel, zero, scale, strides, values));
}
