#include "engine/client/records/shared_job.hpp"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/numbers.hpp"
#include "engine/schema/canonical.hpp"
#include "engine/schema/wire/decoding.hpp"

namespace drover::client {
namespace {

template <class Message>
Message parsed(std::string_view bytes) {
    Message message;
    ENSURE(schema::parse_repairing(bytes, message));
    return message;
}

std::string content_hash_of(const std::string& bytes) {
    const schema::Hash128 hash = schema::hash128(bytes);
    return hex_digits(hash.high, 16) + hex_digits(hash.low, 16);
}

}  // namespace

SharedJob::SharedJob(const schema::Job& job, std::string name)
    : type_{job.type()}, name_{std::move(name)} {
    using Wire = google::protobuf::internal::WireFormatLite;
    // Split the job in serialized form: a copy of the message would use many times more memory.
    const std::string whole = job.SerializeAsString();
    google::protobuf::io::CodedInputStream in{reinterpret_cast<const std::uint8_t*>(whole.data()),
                                              static_cast<int>(whole.size())};
    std::string bytes;
    std::string groups;
    std::size_t at = 0;
    while (const std::uint32_t tag = in.ReadTag()) {
        ENSURE(Wire::SkipField(&in, tag));
        const auto end = static_cast<std::size_t>(in.CurrentPosition());
        const bool in_group = Wire::GetTagFieldNumber(tag) == schema::Job::kTaskGroupsFieldNumber;
        (in_group ? groups : bytes).append(whole, at, end - at);
        at = end;
        if (!in_group) continue;
        const schema::TaskGroup& group = job.task_groups(static_cast<int>(groups_.size()));
        const auto size = static_cast<std::size_t>(group.GetCachedSize());
        groups_.push_back({group.name(), groups.size() - size, size});
    }
    head_size_ = bytes.size();
    for (Part& part : groups_) part.at += head_size_;
    bytes += groups;
    std::ranges::stable_sort(groups_, {}, &Part::group);
    if (name_.empty()) name_ = content_hash_of(bytes);
    bytes_ = std::make_shared<const std::string>(std::move(bytes));
}

schema::Job SharedJob::head() const {
    return parsed<schema::Job>(std::string_view{*bytes_}.substr(0, head_size_));
}

const SharedJob::Part* SharedJob::find(std::string_view group) const {
    const auto found = std::ranges::lower_bound(groups_, group, {}, &Part::group);
    return found == groups_.end() || found->group != group ? nullptr : &*found;
}

std::optional<schema::TaskGroup> SharedJob::group(std::string_view name) const {
    const Part* const part = find(name);
    if (part == nullptr) return std::nullopt;
    return parsed<schema::TaskGroup>(std::string_view{*bytes_}.substr(part->at, part->size));
}

schema::Job SharedJob::with_only(std::string_view group) const {
    schema::Job job = head();
    if (auto one = this->group(group)) *job.add_task_groups() = std::move(*one);
    return job;
}

}  // namespace drover::client
