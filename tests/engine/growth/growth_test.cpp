// Grows each list, count and text of every write from n to 10 n, alone and in pairs. Where the
// allocated bytes grow faster than the input and the rows written, it enlarges the request until a
// limit refuses it, and fails if none does in time.
#include <gtest/gtest.h>

#include <cmath>

#include "tests/engine/growth/cost.hpp"
#include "tests/engine/growth/dimension.hpp"
#include "tests/engine/growth/examples.hpp"
#include "tests/long_form.hpp"

namespace drover::growth {
namespace {

constexpr int elements_max = 5000;

struct Size {
    const Dimension* dimension;
    int value;
};
using Sizes = std::vector<Size>;

// A dimension that the servers accept at 10 n.
struct Axis {
    const Dimension* dimension;
    int size;
    Cost cost;
    int largest{};  // 0 until it is needed
};

class Search {
public:
    explicit Search(schema::Request example)
        : example_{std::move(example)}, dimensions_{dimensions_of(example_)}, base_{measure({})} {}

    void run() {
        for (const Dimension& one : dimensions_) grow_alone(one);
        for (auto inner = axes_.begin(); inner != axes_.end(); ++inner) {
            for (auto outer = std::next(inner); outer != axes_.end(); ++outer) {
                if (multiplies(*inner) || multiplies(*outer)) grow_together(*inner, *outer);
            }
        }
    }

private:
    [[nodiscard]] Cost measure(const Sizes& sizes, Depth depth = Depth::node) const {
        schema::Request request = example_;
        for (const Size& size : sizes) size.dimension->grow(request, size.value);
        const Cost cost = cost_of(request, depth);
        if (cost.excess() > excess_bytes_max) report(sizes, cost);
        return cost;
    }

    static void report(const Sizes& sizes, const Cost& cost) {
        std::ostringstream text;
        for (const Size& size : sizes)
            text << size.dimension->name() << " = " << size.value << "; ";
        ADD_FAILURE() << text.str() << std::lround(cost.input / 1024) << " KiB of input and "
                      << cost.rows << " rows allocate " << std::lround(cost.bytes / (1 << 20))
                      << " MiB";
    }

    // The quick form pairs a dimension only with those that cost much by themselves.
    [[nodiscard]] bool multiplies(const Axis& axis) const {
        return axis.dimension->kind != Dimension::Kind::text &&
               axis.cost.bytes > quick_or_long(2.0, 1.0) * base_.bytes;
    }

    void grow_alone(const Dimension& dimension) {
        const int n = dimension.kind == Dimension::Kind::text ? 10 : 3;
        const Cost small = measure({{&dimension, n}});
        Axis axis{&dimension, 10 * n, measure({{&dimension, 10 * n}})};
        if (axis.cost.bytes <= small.bytes) return;
        const bool is_superlinear =
            axis.cost.bytes - base_.bytes > 15 * (small.bytes - base_.bytes);
        if (is_superlinear || axis.cost.excess() > small.excess() || axis.cost.rows > small.rows)
            enlarge({{&dimension, largest(axis)}});
        if (axis.cost.is_accepted) axes_.push_back(axis);
    }

    // Returns the largest size that the draft accepts, within a factor of two.
    int largest(Axis& axis) const {
        if (axis.largest != 0) return axis.largest;
        const double input_each = std::max((axis.cost.input - base_.input) / axis.size, 1.0);
        int size = static_cast<int>(input_bytes_max / input_each);
        if (axis.dimension->kind != Dimension::Kind::text) size = std::min(size, elements_max);
        while (size > axis.size && !measure({{axis.dimension, size}}, Depth::draft).is_accepted)
            size /= 2;
        return axis.largest = size;
    }

    void grow_together(Axis& inner, Axis& outer) const {
        const Cost both = measure({{inner.dimension, inner.size}, {outer.dimension, outer.size}});
        // The part of a figure that grows with the product of both sizes, for each unit of it.
        const auto share = [&](const auto& figure) {
            const auto of = [&](const Cost& cost) { return std::invoke(figure, cost); };
            return (of(both) - of(inner.cost) - of(outer.cost) + of(base_)) / inner.size /
                   outer.size;
        };
        const double excess = share(&Cost::excess);
        if (!both.is_accepted || excess < 0.5) return;
        const double product = 1.0 * largest(inner) * largest(outer),
                     needed = 2 * excess_bytes_max / excess;
        if (2 * product < needed || needed * share(&Cost::input) > 8 * input_bytes_max) return;
        const double scale = std::min(std::sqrt(needed / product), 1.0);
        const auto scaled = [&](const Axis& axis) {
            return Size{axis.dimension, static_cast<int>(std::ceil(scale * axis.largest))};
        };
        enlarge({scaled(inner), scaled(outer)});
    }

    void enlarge(const Sizes& sizes) const { static_cast<void>(measure(sizes)); }

    schema::Request example_;
    std::vector<Dimension> dimensions_;
    Cost base_;
    std::vector<Axis> axes_;
};

TEST(Growth, of_valid_requests_is_linear_or_limited) {
    for (const auto& [name, request] : written_examples()) {
        SCOPED_TRACE(name);
        state::State state = state::State::fork(example_state());
        EXPECT_EQ(carry_out(state, request).refusal, "");
        Search{request}.run();
    }
}

TEST(Growth, of_every_type_of_request_is_linear_or_limited) {
    for (const auto& [name, request] : generated_examples()) {
        SCOPED_TRACE(name);
        Search{request}.run();
    }
}

}  // namespace
}  // namespace drover::growth
