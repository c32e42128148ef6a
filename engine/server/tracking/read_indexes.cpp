// Tracks which reads wait for which read index. See read_indexes.hpp.
#include "engine/server/tracking/read_indexes.hpp"

#include "engine/base/ensure.hpp"

namespace drover::server {

bool ReadIndexes::open_request() {
    if (open_request_) return false;
    open_request_ = ++last_request_;
    return true;
}

std::uint64_t ReadIndexes::join(RequestKey read) {
    ENSURE(open_request_.has_value());
    asking_[*open_request_].insert(read);
    return *open_request_;
}

void ReadIndexes::leave(RequestKey read, std::uint64_t question) {
    const auto old = asking_.find(question);
    if (old == asking_.end()) return;
    old->second.erase(read);
    if (old->second.empty()) asking_.erase(old);
}

std::vector<RequestKey> ReadIndexes::asking() const {
    std::vector<RequestKey> all;
    for (const auto& [question, reads] : asking_) all.insert(all.end(), reads.begin(), reads.end());
    return all;
}

std::optional<std::uint64_t> ReadIndexes::take_request() {
    return std::exchange(open_request_, std::nullopt);
}

std::vector<RequestKey> ReadIndexes::confirm(const raft::ReadState& answer) {
    std::vector<RequestKey> reads;
    if (answer.context > last_request_) return reads;  // the request predates a restart
    while (!asking_.empty() && asking_.begin()->first <= answer.context) {
        for (const RequestKey read : asking_.begin()->second) {
            confirmed_.insert({answer.index.value(), read});
            reads.push_back(read);
        }
        asking_.erase(asking_.begin());
    }
    return reads;
}

std::optional<RequestKey> ReadIndexes::take_ready(std::uint64_t applied) {
    if (confirmed_.empty() || confirmed_.begin()->first > applied) return std::nullopt;
    return confirmed_.extract(confirmed_.begin()).value().second;
}

}  // namespace drover::server
