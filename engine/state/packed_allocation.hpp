// An allocation as the tables keep it: bytes, a tenth of what the message takes in memory, and
// there may be a million of them. A field is read out of them in place; what is itself a message is
// parsed when it is asked for. Those that were placed together share what they have in common, and
// each keeps what it has of its own: at first its id, name and node, later also what became of it.
//
// Text and ids are views into the bytes: they live as long as the allocation does.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/uuid.hpp"

namespace google::protobuf {
class Message;
}

namespace drover::schema {
class AllocatedResources;
class AllocDeploymentStatus;
class Allocation;
class AllocMetric;
class AllocState;
class CheckResults;
class DesiredTransition;
class RescheduleTracker;
class TaskState;
struct WireField;
}  // namespace drover::schema

namespace drover::state {

class PlacedTogether;

class PackedAllocation {
public:
    PackedAllocation() = default;
    explicit PackedAllocation(const schema::Allocation& allocation);
    // As canonical_bytes() gave them.
    explicit PackedAllocation(std::string canonical_bytes);
    // What one of a batch has of its own.
    struct Own {
        std::string_view id;  // ids as raw bytes
        std::string_view name;
        std::string_view node_id;
        std::string_view node_name;
        std::string_view resources;  // canonical bytes; empty: those that all have
    };
    PackedAllocation(std::shared_ptr<const PlacedTogether> others, std::uint32_t place,
                     const Own& own);

    [[nodiscard]] schema::Allocation unpack() const;
    // Fills an empty message. A set bit of `left_out` names a field by its number.
    void unpack_into(schema::Allocation& allocation, std::uint64_t left_out) const;
    // The same for equal allocations, however they are kept.
    [[nodiscard]] std::string canonical_bytes() const;

    [[nodiscard]] std::size_t own_size() const { return own_.size(); }

    // Named as the message's own; empty or 0 where the field is not set.
    [[nodiscard]] std::string_view namespace_() const;
    [[nodiscard]] std::string_view name() const;
    [[nodiscard]] std::string_view node_name() const;
    [[nodiscard]] std::string_view job_id() const;
    [[nodiscard]] std::string_view task_group() const;
    [[nodiscard]] std::string_view desired_status() const;
    [[nodiscard]] std::string_view desired_description() const;
    [[nodiscard]] std::string_view client_status() const;
    [[nodiscard]] std::string_view client_description() const;
    [[nodiscard]] std::uint64_t job_version() const;
    [[nodiscard]] std::uint64_t job_create_index() const;
    [[nodiscard]] std::uint64_t create_index() const;
    [[nodiscard]] std::uint64_t modify_index() const;
    [[nodiscard]] std::uint64_t alloc_modify_index() const;
    [[nodiscard]] std::uint64_t service_sequence() const;
    [[nodiscard]] std::uint64_t report_sequence() const;
    [[nodiscard]] std::uint64_t restart_wish() const;
    [[nodiscard]] std::uint64_t restart_granted() const;
    [[nodiscard]] std::uint64_t job_restart() const;
    [[nodiscard]] std::int64_t create_time() const;  // Unix nanoseconds
    [[nodiscard]] std::int64_t modify_time() const;

    // Raw bytes, as in messages.
    [[nodiscard]] std::string_view id() const;
    [[nodiscard]] std::string_view node_id() const;
    [[nodiscard]] std::string_view eval_id() const;
    [[nodiscard]] std::string_view deployment_id() const;
    [[nodiscard]] std::string_view followup_eval_id() const;
    [[nodiscard]] std::string_view previous_allocation() const;
    [[nodiscard]] std::string_view next_allocation() const;
    [[nodiscard]] std::string_view surge_for() const;

    [[nodiscard]] bool has_job() const;
    [[nodiscard]] bool has_deployment_status() const;
    [[nodiscard]] bool has_reschedule_tracker() const;
    [[nodiscard]] bool has_check_results() const;
    [[nodiscard]] schema::CheckResults check_results() const;
    [[nodiscard]] schema::AllocatedResources allocated_resources() const;
    [[nodiscard]] std::string_view encoded_resources() const;
    [[nodiscard]] schema::AllocMetric metrics() const;
    [[nodiscard]] schema::DesiredTransition desired_transition() const;
    [[nodiscard]] schema::AllocDeploymentStatus deployment_status() const;
    [[nodiscard]] schema::RescheduleTracker reschedule_tracker() const;
    [[nodiscard]] std::vector<schema::TaskState> task_states() const;
    // Whether the encoded task states contain `text`. This is much faster than parsing them.
    [[nodiscard]] bool task_states_contain(std::string_view text) const;
    [[nodiscard]] std::vector<schema::AllocState> alloc_states() const;

private:
    friend class AllocationChange;

    // Whether the field is there, of its own or shared. Fields above 63 are unknown ones, which
    // nobody changes.
    [[nodiscard]] bool has(int field) const {
        return field >= fields_noted || (present_ >> field & 1U) != 0;
    }
    void note(int field, bool present) {
        if (field >= fields_noted) return;
        const std::uint64_t bit = std::uint64_t{1} << field;
        present_ = present ? present_ | bit : present_ & ~bit;
    }
    [[nodiscard]] std::string bytes_without(std::uint64_t left_out) const;
    // Must follow every change of `own_`. Returns the fields that are in there.
    std::uint64_t index_own();
    [[nodiscard]] std::string_view own_near(int field) const;
    // Every occurrence of it, with its tags.
    [[nodiscard]] std::string_view whole(int field) const;
    // The bytes that have the field.
    [[nodiscard]] std::string_view holder_of(int field) const;
    // Returns an empty field if it is not set.
    [[nodiscard]] schema::WireField find(int field) const;
    [[nodiscard]] std::string_view text(int field) const;
    [[nodiscard]] std::uint64_t number(int field) const;
    template <class Message>
    [[nodiscard]] Message message(int field) const;
    template <class Message>
    [[nodiscard]] std::vector<Message> messages(int field) const;

    static constexpr int fields_noted = 64;
    std::string own_;                               // canonical
    std::shared_ptr<const PlacedTogether> others_;  // null: everything is its own
    std::uint64_t present_{};
    std::uint32_t place_{};  // among the others
    // Where the search for a field begins in `own_`, for each four field numbers.
    static constexpr int fields_per_start = 4;
    std::array<std::uint16_t, 10> starts_{};
};

// An allocation with some of its fields replaced: the bytes of all others are passed on as they
// are, unread, and those that it shares stay shared. Fields are named by their numbers, and may be
// set in any order; the last word holds.
class AllocationChange {
public:
    AllocationChange& set(int field, std::uint64_t number);
    AllocationChange& set(int field, std::string_view text);  // also of ids
    AllocationChange& set(int field, const google::protobuf::Message& message);
    template <class Messages>
    AllocationChange& set_all(int field, const Messages& messages) {
        std::string& bytes = fields_[field];
        bytes.clear();
        for (const auto& message : messages) append(bytes, field, message);
        return *this;
    }

    [[nodiscard]] PackedAllocation applied_to(const PackedAllocation& allocation) const;
    // Whether there is nothing in it that the allocation does not say already.
    [[nodiscard]] bool is_known_to(const PackedAllocation& allocation) const;

private:
    static void append(std::string& to, int field, const google::protobuf::Message& message);

    std::map<int, std::string> fields_;  // as they are written, tag and all; empty: taken away
};

}  // namespace drover::state
