// The values that statuses and job types can have, and the strings that store them.
//
// The fields stay strings, because Nomad's API, snapshots and earlier releases carry them so. A
// field may therefore be empty, or hold a string that this release does not know. The accessors
// are in objects/statuses.hpp, so that this header needs no message.
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace drover::schema {

// The strings of an enum, in the order of its values.
template <class Enum>
inline constexpr std::array<const char*, 0> stored_texts{};

enum class DesiredStatus : std::uint8_t { run, stop, evict };
template <>
inline constexpr auto stored_texts<DesiredStatus> = std::array{"run", "stop", "evict"};

enum class ClientStatus : std::uint8_t { pending, running, complete, failed, lost, unknown };
template <>
inline constexpr auto stored_texts<ClientStatus> =
    std::array{"pending", "running", "complete", "failed", "lost", "unknown"};

// TaskState is the message that has this field.
enum class TaskStatus : std::uint8_t { pending, running, dead };
template <>
inline constexpr auto stored_texts<TaskStatus> = std::array{"pending", "running", "dead"};

enum class NodeStatus : std::uint8_t { initializing, ready, down, disconnected };
template <>
inline constexpr auto stored_texts<NodeStatus> =
    std::array{"initializing", "ready", "down", "disconnected"};

enum class Eligibility : std::uint8_t { eligible, ineligible };
template <>
inline constexpr auto stored_texts<Eligibility> = std::array{"eligible", "ineligible"};

// Nomad spells "canceled" with one l for evaluations, and with two for deployments.
enum class EvaluationStatus : std::uint8_t { pending, blocked, complete, failed, canceled };
template <>
inline constexpr auto stored_texts<EvaluationStatus> =
    std::array{"pending", "blocked", "complete", "failed", "canceled"};

enum class DeploymentStatus : std::uint8_t {
    initializing,
    pending,
    running,
    paused,
    blocked,
    unblocking,
    successful,
    failed,
    cancelled,
};
template <>
inline constexpr auto stored_texts<DeploymentStatus> =
    std::array{"initializing", "pending",    "running", "paused",   "blocked",
               "unblocking",   "successful", "failed",  "cancelled"};

// JobStatus is a message of the overview.
enum class JobState : std::uint8_t { pending, running, dead };
template <>
inline constexpr auto stored_texts<JobState> = std::array{"pending", "running", "dead"};

enum class JobType : std::uint8_t { service, batch, system, sysbatch };
template <>
inline constexpr auto stored_texts<JobType> = std::array{"service", "batch", "system", "sysbatch"};

enum class HostVolumeStatus : std::uint8_t { pending, ready, unavailable, failed };
template <>
inline constexpr auto stored_texts<HostVolumeStatus> =
    std::array{"pending", "ready", "unavailable", "failed"};

enum class MoveStatus : std::uint8_t { pending, moving, complete, skipped, failed, cancelled };
template <>
inline constexpr auto stored_texts<MoveStatus> =
    std::array{"pending", "moving", "complete", "skipped", "failed", "cancelled"};

template <class Enum>
    requires(!stored_texts<Enum>.empty())
[[nodiscard]] constexpr const char* stored_text(Enum value) {
    return stored_texts<Enum>[static_cast<std::size_t>(value)];
}

// A view of a stored string that can be compared only with the values of its enum. It is not
// parsed, so a comparison costs what one with a literal does, and an unknown string equals no
// value. It must not outlive the string.
template <class Enum>
class StoredEnum {
public:
    constexpr explicit StoredEnum(std::string_view text) : text_{text} {}

    [[nodiscard]] constexpr bool operator==(Enum value) const {
        return text_ == std::string_view{stored_text(value)};
    }
    [[nodiscard]] constexpr bool is_any_of(std::same_as<Enum> auto... values) const {
        return ((*this == values) || ...);
    }

private:
    std::string_view text_;
};

// The state's rows keep the client status parsed, and messages do not.
template <class Status>
concept AnyClientStatus =
    std::same_as<Status, ClientStatus> || std::same_as<Status, StoredEnum<ClientStatus>>;

// The node has reported the allocation's end, and no later report changes that.
[[nodiscard]] constexpr bool is_final(AnyClientStatus auto status) {
    return status == ClientStatus::complete || status == ClientStatus::failed;
}

// The allocation has ended, or the servers assume so. A node that reconnects may correct "lost".
[[nodiscard]] constexpr bool is_terminal(AnyClientStatus auto status) {
    return is_final(status) || status == ClientStatus::lost;
}

}  // namespace drover::schema
