// See placed_together.hpp.
#include "engine/state/placed_together.hpp"

#include <google/protobuf/wire_format_lite.h>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/canonical.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/wire/wire_fields.hpp"

namespace drover::state {
namespace {

using schema::append_varint;
using schema::begin_bytes_field;
using schema::bytes_field_size;
using schema::fields_present;
using schema::tag_size;
using schema::varint_size;
using schema::WireFields;
using Scores = schema::PlacementScores;
using Wire = google::protobuf::internal::WireFormatLite;

constexpr std::size_t id_size = 16;

}  // namespace

PlacedTogether::PlacedTogether(schema::Allocation common, const schema::PlacementBatch& batch) {
    common.clear_id();
    common.clear_name();
    common.clear_node_id();
    common.clear_node_name();
    common.mutable_metrics()->clear_placement_scores();
    bytes_ = schema::canonical_bytes(common);
    fields_ = fields_present(bytes_);
    WireFields all{bytes_};
    std::size_t number = 0;
    const auto note_offsets = [&](int through) {
        for (; std::cmp_less_equal(number, std::min(through, numbered_fields)); ++number)
            offsets_[number] = static_cast<std::uint32_t>(end_);
    };
    while (const auto field = all.next()) {
        note_offsets(field->number);
        end_ += field->whole.size();
    }
    note_offsets(numbered_fields);
    WireFields fields{WireFields{from(schema::Allocation::kMetricsFieldNumber)}.next()->bytes};
    while (const auto field = fields.next()) {
        const bool before = field->number < schema::AllocMetric::kPlacementScoresFieldNumber;
        (before ? metrics_before_scores_ : metrics_after_scores_) += field->whole;
    }
    metrics_after_scores_ += fields.rest();

    ids_ = batch.scored().node_ids();
    const std::size_t nodes = ids_.size() / id_size;
    const auto& numbers = batch.scored().scores();
    const std::size_t of_each = nodes == 0 ? 0 : static_cast<std::size_t>(numbers.size()) / nodes;
    numbers_end_.reserve(nodes);
    for (std::size_t node = 0; node < nodes; ++node) {
        for (std::size_t i = 0; i < of_each; ++i) {
            const std::int64_t number = numbers.Get(static_cast<int>(node * of_each + i));
            append_varint(numbers_, Wire::ZigZagEncode64(number));
        }
        numbers_end_.push_back(static_cast<std::uint32_t>(numbers_.size()));
    }
    numbers_.shrink_to_fit();
    best_.assign(batch.best().begin(), batch.best().end());
    const auto size = static_cast<std::size_t>(batch.name_numbers_size());
    best_of_each_ = size == 0 ? 0 : best_.size() / size;
}

std::size_t PlacedTogether::offset_of(int number) const {
    std::size_t offset = offsets_[static_cast<std::size_t>(std::min(number, numbered_fields))];
    if (number <= numbered_fields) return offset;
    WireFields unknown{std::string_view{bytes_}.substr(offset)};
    for (auto one = unknown.next(); one && one->number < number; one = unknown.next())
        offset += one->whole.size();
    return offset;
}

std::string_view PlacedTogether::from(int number) const {
    const std::size_t offset = offset_of(number);
    return offset == offset_of(number + 1) ? "" : std::string_view{bytes_}.substr(offset);
}

void PlacedTogether::append_between(std::string& to, int low, int high, std::uint64_t present,
                                    std::uint32_t place) const {
    const auto copy_up_to = [&](int number) {
        const std::size_t begin = offset_of(low + 1), end = offset_of(number);
        if (begin < end) to.append(bytes_.data() + begin, end - begin);
        low = number;
    };
    constexpr std::uint64_t metrics = std::uint64_t{1} << schema::Allocation::kMetricsFieldNumber;
    for (std::uint64_t gaps = (fields_ & ~present) | metrics; gaps != 0; gaps &= gaps - 1) {
        const int number = std::countr_zero(gaps);
        if (number <= low || number >= high) continue;
        copy_up_to(number);
        if ((present >> number & 1U) != 0) append_metrics(to, place);
    }
    copy_up_to(high);
}

template <class Visit>
void PlacedTogether::for_each_best(std::uint32_t place, const Visit& visit) const {
    const std::uint32_t* best = best_.data() + place * best_of_each_;
    for (std::size_t i = 0; i < best_of_each_ && best[i] != 0; ++i) {
        const std::size_t node = best[i] - 1;
        const std::size_t begin = node == 0 ? 0 : numbers_end_[node - 1];
        visit(node * id_size, begin, numbers_end_[node] - begin);
    }
}

// Three messages inside each other: their sizes come first.
void PlacedTogether::append_metrics(std::string& to, std::uint32_t place) const {
    std::size_t ids = 0;
    std::size_t numbers = 0;
    for_each_best(place, [&](std::size_t, std::size_t, std::size_t size) {
        ids += id_size;
        numbers += size;
    });
    const std::size_t scores = bytes_field_size(Scores::kNodeIdsFieldNumber, ids) +
                               bytes_field_size(Scores::kScoresFieldNumber, numbers);
    constexpr int scores_field = schema::AllocMetric::kPlacementScoresFieldNumber;
    begin_bytes_field(to, schema::Allocation::kMetricsFieldNumber,
                      metrics_before_scores_.size() + tag_size(scores_field) + varint_size(scores) +
                          scores + metrics_after_scores_.size());
    to += metrics_before_scores_;
    begin_bytes_field(to, scores_field, scores);
    if (ids != 0) {
        begin_bytes_field(to, Scores::kNodeIdsFieldNumber, ids);
        for_each_best(
            place, [&](std::size_t id, std::size_t, std::size_t) { to.append(ids_, id, id_size); });
    }
    if (numbers != 0) {
        begin_bytes_field(to, Scores::kScoresFieldNumber, numbers);
        for_each_best(place, [&](std::size_t, std::size_t begin, std::size_t size) {
            to.append(numbers_, begin, size);
        });
    }
    to += metrics_after_scores_;
}

}  // namespace drover::state
