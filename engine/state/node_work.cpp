// See node_work.hpp. What is forgotten of the latest changes moves the floor, and never an answer.
#include "engine/state/node_work.hpp"

namespace drover::state {

void NodeWork::changed(const Uuid& allocation, std::uint64_t index, bool fresh) {
    index_ = std::max(index_, index);
    if (fresh) {
        if (fresh_.full()) {
            settled_ = std::make_shared<const std::vector<Uuid>>(ids());
            fresh_.clear();
        }
        fresh_.add(allocation);
    } else {
        latest_.remove_if([&](const Change& one) { return one.id == allocation; });
    }
    if (latest_.full()) set_latest_aside();
    latest_.add({index, allocation});
}

void NodeWork::set_latest_aside() {
    std::sort(latest_.begin(), latest_.end());
    auto all = std::make_shared<std::vector<Change>>();
    if (before_latest_ != nullptr) *all = *before_latest_;
    const auto middle = static_cast<std::ptrdiff_t>(all->size());
    all->insert(all->end(), latest_.begin(), latest_.end());
    std::inplace_merge(all->begin(), all->begin() + middle, all->end());
    if (all->size() > changes_kept) {
        const auto first = all->end() - changes_kept;
        floor_ = std::max(floor_, std::prev(first)->index);
        all->erase(all->begin(), first);
    }
    before_latest_ = std::move(all);
    latest_.clear();
}

// Whoever has not heard of it needs the whole list.
void NodeWork::removed(const Uuid& allocation, std::uint64_t index) {
    const std::size_t before = fresh_.size();
    fresh_.remove_if([&](const Uuid& one) { return one == allocation; });
    if (fresh_.size() == before && settled_ != nullptr) {
        auto rest = std::make_shared<std::vector<Uuid>>(*settled_);
        std::erase(*rest, allocation);
        settled_ = std::move(rest);
    }
    index_ = std::max(index_, index);
    floor_ = std::max(floor_, index);
    removed_at_ = std::max(removed_at_, index);
    const auto of_it = [&](const Change& one) { return one.id == allocation; };
    latest_.remove_if(of_it);
    if (before_latest_ == nullptr) return;
    auto rest = std::make_shared<std::vector<Change>>(*before_latest_);
    std::erase_if(*rest, of_it);
    before_latest_ = std::move(rest);
}

std::vector<Uuid> NodeWork::ids() const {
    std::vector<Uuid> ids;
    ids.reserve(total());
    if (settled_ != nullptr) ids = *settled_;
    ids.insert(ids.end(), fresh_.begin(), fresh_.end());
    const auto middle = ids.end() - static_cast<std::ptrdiff_t>(fresh_.size());
    std::sort(middle, ids.end());
    std::inplace_merge(ids.begin(), middle, ids.end());
    return ids;
}

std::vector<Uuid> NodeWork::since(std::uint64_t index) const {
    std::vector<Uuid> ids;
    const auto take = [&](const Change& one) {
        if (one.index > index) ids.push_back(one.id);
    };
    if (before_latest_ != nullptr)
        std::for_each(before_latest_->begin(), before_latest_->end(), take);
    std::for_each(latest_.begin(), latest_.end(), take);
    std::sort(ids.begin(), ids.end());
    ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
    return ids;
}

}  // namespace drover::state
