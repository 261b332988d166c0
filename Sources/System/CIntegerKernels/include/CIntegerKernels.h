// The inner loops of integer inference, for which processors have instructions that Swift does not reach.
// Every path gives the same bits.
#ifndef C_INTEGER_KERNELS_H
#define C_INTEGER_KERNELS_H

#include <stddef.h>
#include <stdint.h>

/// Output channels of one panel of weights.
#define INTEGER_PANEL_CHANNELS 16
/// Positions are computed in multiples of this, so their starts must be readable and their sums writable that far.
#define INTEGER_TILE_POSITIONS 6

/// Instructions that a product can use.
typedef enum {
  /// Plain C.
  INTEGER_PATH_PORTABLE = 0,
  /// Products of pairs of 16-bit integers, 256 bits wide.
  INTEGER_PATH_AVX2 = 1,
  /// Products of four bytes at once, 512 bits wide.
  INTEGER_PATH_VNNI = 2,
} integer_path;

/// The fastest path that this processor has; every lower one works as well.
integer_path integer_best_path(void);

/// sums[p][c] = the sum over k in 0..<depth of the dot product of two words: the one at image + starts[p] + offsets[k],
/// and panel[k][c].
///
/// A word has 32 bits. On the VNNI path it holds four bytes, unsigned in the image and signed in the panel. On the other
/// paths it holds two 16-bit integers. Sums wrap at 32 bits, so they do not depend on the order.
void integer_panel_product(integer_path path, const void *image, const ptrdiff_t *starts, size_t positions,
                           const ptrdiff_t *offsets, size_t depth, const void *panel, int32_t *sums);

/// The same for a depthwise convolution: channel c multiplies only the c-th 16-bit integer at that address, by the 16-bit
/// integer panel[k][c].
void integer_depthwise_product(integer_path path, const void *image, const ptrdiff_t *starts, size_t positions,
                               const ptrdiff_t *offsets, size_t depth, const void *panel, int32_t *sums);

/// The distances of neighbouring positions and channels in an array, in elements.
typedef struct {
  size_t position;
  size_t channel;
} integer_strides;

/// Copies bytes into pixels that are `pixel_bytes` apart, and whose channels are adjacent elements of 1 or 2 bytes.
void integer_interleave(const uint8_t *bytes, integer_strides strides, size_t positions, size_t channels,
                        size_t element_bytes, size_t pixel_bytes, void *pixels);

/// What turns the sums of one panel into real values.
typedef struct {
  int32_t weight_sums[INTEGER_PANEL_CHANNELS];
  float scales[INTEGER_PANEL_CHANNELS];
  float bias[INTEGER_PANEL_CHANNELS];
} integer_panel_scales;

/// values[p, c] = (sums[p][c] - zero * weight_sums[c]) * (scale * scales[c]) + bias[c], for the first `channels`.
void integer_scale_sums(integer_path path, const int32_t *sums, size_t positions, size_t channels,
                        const integer_panel_scales *panel, int32_t zero, float scale, integer_strides strides,
                        float *values);

/// How floats become bytes: byte = clamp(round(x / scale) + zero, lowest, highest) - lowest.
///
/// With a multiplier other than 0, round(x * multiplier) in double takes the quotient's place.
typedef struct {
  float scale;
  double multiplier;
  float zero;
  float lowest;
  float highest;
} integer_rounding;

/// Rounds a line of floats into bytes.
void integer_round_line(integer_path path, const integer_rounding *rounding, const float *line, size_t count,
                        uint8_t *bytes);

/// Output channels of one panel in the search for scales. A panel is [depth / 2][channels][2].
#define SEARCH_PANEL_CHANNELS 16

/// levels[i] = round(values[i] * multipliers[i % 32]), limited to +-limit. The count is a multiple of 32.
void search_round(integer_path path, const float *values, size_t count, const double *multipliers, double limit,
                  int16_t *levels);

/// With y = (input x weights) * scales + bias, adds y * target to `products` and y * y to `squares`, by channel.
///
/// `input` is [rows][depth] and `target` [rows][channels]. The depth is even, and the channels fill whole panels.
void search_cosine_sums(integer_path path, const int16_t *input, size_t rows, size_t depth, const int16_t *panels,
                        size_t channels, const double *scales, const double *bias, const float *target,
                        double *products, double *squares);

#endif
