// See packed_allocation.hpp. Canonical bytes have their fields in ascending order, and those that
// are not repeated once: to look for one is to pass over what comes before it.
#include "engine/state/packed_allocation.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/canonical.hpp"
#include "engine/schema/wire/wire_fields.hpp"
#include "engine/state/placed_together.hpp"

namespace drover::state {

namespace {

using schema::Allocation;
using schema::append_bytes_field;
using schema::append_varint_field;
using schema::find_field;
using schema::WireFields;

constexpr int metrics_field = Allocation::kMetricsFieldNumber;

template <class Message>
Message parsed(std::string_view bytes) {
    Message message;
    ENSURE(message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())));
    return message;
}

}  // namespace

PackedAllocation::PackedAllocation(const Allocation& allocation)
    : PackedAllocation{schema::canonical_bytes(allocation)} {}

PackedAllocation::PackedAllocation(std::string canonical_bytes) : own_{std::move(canonical_bytes)} {
    present_ = index_own();
}

PackedAllocation::PackedAllocation(std::shared_ptr<const PlacedTogether> others,
                                   std::uint32_t place, const Own& own)
    : others_{std::move(others)}, place_{place} {
    constexpr std::size_t headers = 12;  // five tags and five lengths
    own_.reserve(own.id.size() + own.name.size() + own.node_id.size() + own.node_name.size() +
                 own.resources.size() + headers);
    const auto add = [this](int field, std::string_view text) {
        if (!text.empty()) append_bytes_field(own_, field, text);
    };
    add(Allocation::kIdFieldNumber, own.id);
    add(Allocation::kNameFieldNumber, own.name);
    add(Allocation::kNodeIdFieldNumber, own.node_id);
    add(Allocation::kNodeNameFieldNumber, own.node_name);
    add(Allocation::kAllocatedResourcesFieldNumber, own.resources);
    present_ = others_->fields() | index_own();
}

// An offset that is too large for its place leaves an earlier one there.
std::uint64_t PackedAllocation::index_own() {
    std::uint64_t present = 0;
    std::uint16_t start = 0;
    std::size_t filled = 0;
    for (WireFields fields{own_}; const auto field = fields.next();) {
        const auto place = static_cast<std::size_t>(field->number / fields_per_start);
        for (; filled <= place && filled < starts_.size(); ++filled) starts_[filled] = start;
        if (field->number < fields_noted) present |= std::uint64_t{1} << field->number;
        const std::size_t end = own_.size() - fields.rest().size();
        if (end <= UINT16_MAX) start = static_cast<std::uint16_t>(end);
    }
    for (; filled < starts_.size(); ++filled) starts_[filled] = start;
    return present;
}

std::string_view PackedAllocation::own_near(int field) const {
    const auto place = static_cast<std::size_t>(field / fields_per_start);
    return std::string_view{own_}.substr(starts_[std::min(place, starts_.size() - 1)]);
}

std::string PackedAllocation::canonical_bytes() const { return others_ ? bytes_without(0) : own_; }

std::string PackedAllocation::bytes_without(std::uint64_t left_out) const {
    std::string bytes;
    const std::size_t scores = 256;  // about as much as they take
    bytes.reserve(own_.size() + (others_ ? others_->bytes().size() + scores : 0));
    const auto add_shared = [&](int after, int before) {
        if (others_) others_->append_between(bytes, after, before, present_ & ~left_out, place_);
    };
    int written = 0;
    WireFields own{own_};
    while (const auto mine = own.next()) {
        add_shared(written, mine->number);
        if (mine->number >= fields_noted || (left_out >> mine->number & 1U) == 0)
            bytes += mine->whole;
        written = mine->number;
    }
    add_shared(written, std::numeric_limits<int>::max());
    bytes += own.rest();
    if (others_) bytes += others_->rest();
    return bytes;
}

Allocation PackedAllocation::unpack() const { return parsed<Allocation>(canonical_bytes()); }

void PackedAllocation::unpack_into(Allocation& allocation, std::uint64_t left_out) const {
    ENSURE(allocation.MergeFromString(bytes_without(left_out)));
}

// From there on: what is looked for comes first.
std::string_view PackedAllocation::holder_of(int field) const {
    if (const auto own = find_field(own_near(field), field)) {
        return std::string_view{own_}.substr(
            static_cast<std::size_t>(own->whole.data() - own_.data()));
    }
    return others_ ? others_->from(field) : std::string_view{};
}

std::string_view PackedAllocation::whole(int field) const {
    if (!has(field)) return {};
    const std::string_view from = holder_of(field);
    WireFields fields{from};
    std::size_t size = 0;
    for (auto one = fields.next(); one && one->number == field; one = fields.next()) {
        size += one->whole.size();
    }
    return from.substr(0, size);
}

schema::WireField PackedAllocation::find(int field) const {
    if (!has(field)) return {};
    if (const auto own = find_field(own_near(field), field)) return *own;
    return WireFields{others_ ? others_->from(field) : ""}.next().value_or(schema::WireField{});
}

std::string_view PackedAllocation::text(int field) const { return find(field).bytes; }

std::uint64_t PackedAllocation::number(int field) const { return find(field).value; }

template <class Message>
Message PackedAllocation::message(int field) const {
    return has(field) ? parsed<Message>(text(field)) : Message{};
}

template <class Message>
std::vector<Message> PackedAllocation::messages(int field) const {
    std::vector<Message> list;
    if (!has(field)) return list;
    WireFields fields{holder_of(field)};
    while (const auto one = fields.next()) {
        if (one->number > field) break;
        list.push_back(parsed<Message>(one->bytes));
    }
    return list;
}

AllocationChange& AllocationChange::set(int field, std::uint64_t number) {
    std::string& bytes = fields_[field];
    bytes.clear();
    if (number != 0) append_varint_field(bytes, field, number);
    return *this;
}

AllocationChange& AllocationChange::set(int field, std::string_view text) {
    std::string& bytes = fields_[field];
    bytes.clear();
    if (!text.empty()) append_bytes_field(bytes, field, text);
    return *this;
}

AllocationChange& AllocationChange::set(int field, const google::protobuf::Message& message) {
    std::string& bytes = fields_[field];
    bytes.clear();
    append(bytes, field, message);
    return *this;
}

void AllocationChange::append(std::string& to, int field,
                              const google::protobuf::Message& message) {
    append_bytes_field(to, field, schema::canonical_bytes(message));
}

PackedAllocation AllocationChange::applied_to(const PackedAllocation& allocation) const {
    const std::string_view from = allocation.own_;
    std::string into;
    into.reserve(from.size() + 128);
    auto next = fields_.begin();
    const auto write_below = [&](int number) {
        for (; next != fields_.end() && next->first <= number; ++next) into += next->second;
    };
    WireFields fields{from};
    while (const auto field = fields.next()) {
        write_below(field->number);
        if (!fields_.contains(field->number)) into += field->whole;
    }
    write_below(std::numeric_limits<int>::max());
    into += fields.rest();
    into.shrink_to_fit();

    PackedAllocation changed;
    changed.own_ = std::move(into);
    changed.index_own();
    changed.others_ = allocation.others_;
    changed.place_ = allocation.place_;
    changed.present_ = allocation.present_;
    for (const auto& [field, bytes] : fields_) changed.note(field, !bytes.empty());
    return changed;
}

bool AllocationChange::is_known_to(const PackedAllocation& allocation) const {
    return std::ranges::all_of(fields_, [&allocation](const auto& field) {
        return allocation.whole(field.first) == field.second;
    });
}

std::string_view PackedAllocation::namespace_() const {
    return text(Allocation::kNamespaceFieldNumber);
}
std::string_view PackedAllocation::name() const { return text(Allocation::kNameFieldNumber); }
std::string_view PackedAllocation::node_name() const {
    return text(Allocation::kNodeNameFieldNumber);
}
std::string_view PackedAllocation::job_id() const { return text(Allocation::kJobIdFieldNumber); }
std::string_view PackedAllocation::task_group() const {
    return text(Allocation::kTaskGroupFieldNumber);
}
std::string_view PackedAllocation::desired_status() const {
    return text(Allocation::kDesiredStatusFieldNumber);
}
std::string_view PackedAllocation::client_status() const {
    return text(Allocation::kClientStatusFieldNumber);
}
std::string_view PackedAllocation::desired_description() const {
    return text(Allocation::kDesiredDescriptionFieldNumber);
}
std::string_view PackedAllocation::client_description() const {
    return text(Allocation::kClientDescriptionFieldNumber);
}
std::uint64_t PackedAllocation::job_version() const {
    return number(Allocation::kJobVersionFieldNumber);
}
std::uint64_t PackedAllocation::service_sequence() const {
    return number(Allocation::kServiceSequenceFieldNumber);
}
std::uint64_t PackedAllocation::report_sequence() const {
    return number(Allocation::kReportSequenceFieldNumber);
}
std::uint64_t PackedAllocation::restart_wish() const {
    return number(Allocation::kRestartWishFieldNumber);
}
std::uint64_t PackedAllocation::job_restart() const {
    return number(Allocation::kJobRestartFieldNumber);
}
bool PackedAllocation::task_states_contain(std::string_view text) const {
    return whole(Allocation::kTaskStatesFieldNumber).find(text) != std::string_view::npos;
}
std::uint64_t PackedAllocation::restart_granted() const {
    return number(Allocation::kRestartGrantedFieldNumber);
}
std::uint64_t PackedAllocation::job_create_index() const {
    return number(Allocation::kJobCreateIndexFieldNumber);
}
std::uint64_t PackedAllocation::create_index() const {
    return number(Allocation::kCreateIndexFieldNumber);
}
std::uint64_t PackedAllocation::modify_index() const {
    return number(Allocation::kModifyIndexFieldNumber);
}
std::uint64_t PackedAllocation::alloc_modify_index() const {
    return number(Allocation::kAllocModifyIndexFieldNumber);
}
std::int64_t PackedAllocation::create_time() const {
    return static_cast<std::int64_t>(number(Allocation::kCreateTimeFieldNumber));
}
std::int64_t PackedAllocation::modify_time() const {
    return static_cast<std::int64_t>(number(Allocation::kModifyTimeFieldNumber));
}

std::string_view PackedAllocation::id() const { return text(Allocation::kIdFieldNumber); }
std::string_view PackedAllocation::node_id() const { return text(Allocation::kNodeIdFieldNumber); }
std::string_view PackedAllocation::eval_id() const { return text(Allocation::kEvalIdFieldNumber); }
std::string_view PackedAllocation::deployment_id() const {
    return text(Allocation::kDeploymentIdFieldNumber);
}
std::string_view PackedAllocation::followup_eval_id() const {
    return text(Allocation::kFollowupEvalIdFieldNumber);
}
std::string_view PackedAllocation::previous_allocation() const {
    return text(Allocation::kPreviousAllocationFieldNumber);
}
std::string_view PackedAllocation::next_allocation() const {
    return text(Allocation::kNextAllocationFieldNumber);
}

std::string_view PackedAllocation::surge_for() const {
    return text(Allocation::kSurgeForFieldNumber);
}

bool PackedAllocation::has_job() const { return has(Allocation::kJobFieldNumber); }
bool PackedAllocation::has_deployment_status() const {
    return has(Allocation::kDeploymentStatusFieldNumber);
}
bool PackedAllocation::has_reschedule_tracker() const {
    return has(Allocation::kRescheduleTrackerFieldNumber);
}
bool PackedAllocation::has_check_results() const {
    return has(Allocation::kCheckResultsFieldNumber);
}
schema::CheckResults PackedAllocation::check_results() const {
    return message<schema::CheckResults>(Allocation::kCheckResultsFieldNumber);
}
std::string_view PackedAllocation::encoded_resources() const {
    return text(Allocation::kAllocatedResourcesFieldNumber);
}
schema::AllocatedResources PackedAllocation::allocated_resources() const {
    return message<schema::AllocatedResources>(Allocation::kAllocatedResourcesFieldNumber);
}
schema::AllocMetric PackedAllocation::metrics() const {
    if (!others_ || !has(metrics_field) || find_field(own_, metrics_field)) {
        return message<schema::AllocMetric>(metrics_field);
    }
    std::string field;
    others_->append_metrics(field, place_);
    return parsed<schema::AllocMetric>(find_field(field, metrics_field)->bytes);
}
schema::DesiredTransition PackedAllocation::desired_transition() const {
    return message<schema::DesiredTransition>(Allocation::kDesiredTransitionFieldNumber);
}
schema::AllocDeploymentStatus PackedAllocation::deployment_status() const {
    return message<schema::AllocDeploymentStatus>(Allocation::kDeploymentStatusFieldNumber);
}
schema::RescheduleTracker PackedAllocation::reschedule_tracker() const {
    return message<schema::RescheduleTracker>(Allocation::kRescheduleTrackerFieldNumber);
}
std::vector<schema::TaskState> PackedAllocation::task_states() const {
    return messages<schema::TaskState>(Allocation::kTaskStatesFieldNumber);
}
std::vector<schema::AllocState> PackedAllocation::alloc_states() const {
    return messages<schema::AllocState>(Allocation::kAllocStatesFieldNumber);
}

}  // namespace drover::state
