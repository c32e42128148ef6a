// Grows a definition together with the places that name it. It finds those places by trying each
// text of an example job. Work that grows with the product of both sizes is enlarged until a limit
// refuses it, and the test fails if none does in time.
#include <gtest/gtest.h>

#include <cmath>
#include <span>
#include <utility>

#include "engine/jobspec/bounds.hpp"
#include "engine/schema/objects/work_budget.hpp"
#include "tests/engine/growth/dimension.hpp"
#include "tests/engine/growth/examples.hpp"
#include "tests/engine/growth/instruction_counter.hpp"
#include "tests/long_form.hpp"

namespace drover::growth {
namespace {

// The names are those of dimensions below the job.
struct Definition {
    std::string list, key, value;  // `value` is empty if a reference copies none
    std::string reference;
};
const std::array<Definition, 5> definitions{{
    {"meta[]", "meta.key", "meta.value", "${NOMAD_META_owner}"},
    {"task_groups.tasks.env[]", "task_groups.tasks.env.key", "task_groups.tasks.env.value",
     "${MODE}"},
    {"task_groups.networks.dynamic_ports[]", "task_groups.networks.dynamic_ports.label", "",
     "http"},
    {"task_groups.services[]", "task_groups.services.name", "", "api"},
    {"task_groups.tasks[]", "task_groups.tasks.name", "", "app"},
}};

std::string name_in_job(const Dimension& dimension) {
    constexpr std::string_view prefix = "register_job.job.";
    const std::string name = dimension.name();
    return name.starts_with(prefix) ? name.substr(prefix.size()) : "";
}

// Returns the example with the reference in each text that can have it while the job still runs.
schema::Request with_references(schema::Request example, const Definition& definition) {
    const int tasks = cost_of(example).started_tasks;
    EXPECT_GT(tasks, 0);
    for (const Dimension& place : dimensions_of(example)) {
        const std::string name = name_in_job(place);
        if (place.kind != Dimension::Kind::text || name.empty() || name == definition.key ||
            name == definition.value)
            continue;
        schema::Request changed = example;
        place.write(changed, definition.reference, !definition.reference.starts_with('$'));
        if (cost_of(changed).started_tasks >= tasks) example = std::move(changed);
    }
    return example;
}

struct Reading {
    double work{};
    double allowance{};  // the part of the work that another meter bounds
};

struct Meter {
    const char* unit;
    double limit;
    double share_min;  // less for each unit of a product is the noise of logarithms
    std::function<Reading(const schema::Request&)> read;
};

class ProductSearch {
public:
    ProductSearch(schema::Request example, const Meter& meter)
        : example_{std::move(example)}, dimensions_{dimensions_of(example_)}, meter_{meter} {}

    void grow_with_each_list(const std::string& name) {
        const auto defined = std::ranges::find(std::as_const(dimensions_), name, name_in_job);
        if (name.empty() || defined == dimensions_.end() || !defined->is_set_in(example_)) return;
        for (const Dimension& list : dimensions_) {
            if (list.kind == Dimension::Kind::list && &list != &*defined &&
                list.is_set_in(example_))
                grow_together(std::min(&list, &*defined), std::max(&list, &*defined));
        }
    }

private:
    // A field comes before the list that contains it, so the list's copies have the grown field.
    using Sizes = std::map<const Dimension*, int>;

    [[nodiscard]] schema::Request grown(const Sizes& sizes) const {
        schema::Request request = example_;
        for (const auto& [dimension, size] : sizes) dimension->grow(request, size);
        return request;
    }

    [[nodiscard]] bool is_within_bounds(const Sizes& sizes) const {
        const schema::Request request = grown(sizes);
        return static_cast<double>(schema::memory_of(request)) <= 2 * input_bytes_max &&
               jobspec::check_bounds(request);
    }

    // Returns the largest size that the field's own bound allows, within a factor of two.
    int largest(const Dimension* dimension) {
        const auto [known, is_new] = largest_.try_emplace(dimension, 125);
        int& size = known->second;
        while (is_new && is_within_bounds({{dimension, 2 * size}})) size *= 2;
        return size;
    }

    Reading reading(const Sizes& sizes) {
        const auto [known, is_new] = measured_.try_emplace(sizes);
        if (is_new) known->second = meter_.read(grown(sizes));
        return known->second;
    }

    void grow_together(const Dimension* inner, const Dimension* outer) {
        const auto first_size = [](const Dimension* one) {
            return one->kind == Dimension::Kind::text ? 2000 : 30;
        };
        for (int a = std::min(first_size(inner), largest(inner)), b = first_size(outer);;) {
            const Sizes both{{inner, a}, {outer, b}};
            if (!is_within_bounds(both)) return;
            const auto product_of = [&](double Reading::* figure) {
                return reading(both).*figure - reading({{inner, a}}).*figure -
                       reading({{outer, b}}).*figure + reading({}).*figure;
            };
            // A refusal makes both negative.
            const double product =
                product_of(&Reading::work) - std::max(product_of(&Reading::allowance), 0.0);
            ASSERT_LE(product, meter_.limit)
                << meter_.unit << " for " << name_in_job(*inner) << " = " << a << " and "
                << name_in_job(*outer) << " = " << b;
            const double share = product / a / b;
            if (share < meter_.share_min || share * largest(inner) * largest(outer) <= meter_.limit)
                return;
            // A larger step could pass over the sizes that cost too much and are not refused yet.
            const double factor = std::min(1.5 * meter_.limit / product, 100.0);
            const int next_a =
                static_cast<int>(std::min(a * std::sqrt(factor), 1.0 * largest(inner)));
            const int next_b =
                static_cast<int>(std::min(b * factor * a / next_a, 1.0 * largest(outer)));
            a = static_cast<int>(std::min(a * factor * b / next_b, 1.0 * largest(inner)));
            b = next_b;
        }
    }

    schema::Request example_;
    std::vector<Dimension> dimensions_;
    const Meter& meter_;
    std::map<const Dimension*, int> largest_;
    std::map<Sizes, Reading> measured_;
};

void search_references(const std::string& example, const Meter& meter,
                       std::span<const Definition> searched = definitions) {
    for (const Definition& definition : searched) {
        SCOPED_TRACE(example + " that names " + definition.reference);
        ProductSearch search{with_references(written_examples().at(example), definition), meter};
        search.grow_with_each_list(definition.list);
        search.grow_with_each_list(definition.value);
    }
}

TEST(Growth, of_bytes_along_references_is_linear_or_limited) {
    const Meter meter{"bytes", excess_bytes_max, 0.2, [](const schema::Request& request) {
                          return Reading{cost_of(request).excess()};
                      }};
    search_references("a job in the mesh", meter);
    if (is_long_form()) search_references("a job", meter);
}

// Work that allocates is bounded by its bytes, so this looks for the rest: repeated searches for a
// name. It leaves out the definitions whose values are copied, because Callgrind is slow.
TEST(Growth, of_instructions_along_references_is_linear_or_limited) {
    if (!is_long_form()) GTEST_SKIP() << "`make test-long` counts instructions";
    InstructionCounter counter;
    if (!counter.is_running()) GTEST_SKIP() << "valgrind is not installed";
    const Meter meter{"instructions", 3e8, 3, [&](const schema::Request& request) {
                          const auto [instructions, cost] = counter.count(request);
                          return Reading{instructions, 200 * cost.bytes};
                      }};
    std::vector<Definition> names;
    std::ranges::copy_if(definitions, std::back_inserter(names),
                         [](const Definition& one) { return one.value.empty(); });
    search_references("a job in the mesh", meter, names);
}

}  // namespace
}  // namespace drover::growth
