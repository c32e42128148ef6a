// What the allocations of one batch have in common, and what was noted of the nodes that were best
// for each of them: kept once, for as long as one of them is there.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace drover::schema {
class Allocation;
class PlacementBatch;
}  // namespace drover::schema

namespace drover::state {

class PlacedTogether {
public:
    // `common` as the state stores it; id, name and node, which each has of its own, are left out.
    PlacedTogether(schema::Allocation common, const schema::PlacementBatch& batch);

    // Canonical, in which the metrics lack their scores.
    [[nodiscard]] std::string_view bytes() const { return bytes_; }
    // The bytes from this field on; empty where it is not there.
    [[nodiscard]] std::string_view from(int number) const;
    // Appends the fields between two numbers, both left out, for the allocation that has this place
    // in the batch. Of fields below 64 only those that are in `present`.
    void append_between(std::string& to, int low, int high, std::uint64_t present,
                        std::uint32_t place) const;
    // What comes behind the fields: unknown groups.
    [[nodiscard]] std::string_view rest() const { return std::string_view{bytes_}.substr(end_); }
    [[nodiscard]] std::uint64_t fields() const { return fields_; }  // as fields_present() of them
    // Appends the metrics of that allocation, as a field.
    void append_metrics(std::string& to, std::uint32_t place) const;

private:
    static constexpr int numbered_fields =
        64;  // higher numbers are unknown to every release so far

    // Returns where the first field with at least this number begins.
    [[nodiscard]] std::size_t offset_of(int number) const;
    // Calls visit(first of its bytes in numbers_, and how many; first in ids_).
    template <class Visit>
    void for_each_best(std::uint32_t place, const Visit& visit) const;

    std::string bytes_;
    std::array<std::uint32_t, numbered_fields + 1> offsets_{};
    std::size_t end_{};
    std::uint64_t fields_{};
    std::string metrics_before_scores_;
    std::string metrics_after_scores_;
    // Of each scored node its id and its numbers, as they are written.
    std::string ids_;
    std::string numbers_;
    std::vector<std::uint32_t> numbers_end_;
    std::vector<std::uint32_t> best_;
    std::size_t best_of_each_{};
};

}  // namespace drover::state
