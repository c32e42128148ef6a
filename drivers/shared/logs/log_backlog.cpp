#include "drivers/shared/logs/log_backlog.hpp"

#include <algorithm>

#include "drivers/shared/logs/log_rotator.hpp"
#include "io/os/file_status.hpp"

namespace drover::drivers {

Result<void> LogBacklog::begin_listing(const std::string& directory, std::string prefix,
                                       std::uint64_t first) {
    auto listing = list_log_directory(directory);
    if (!listing) return tl::unexpected{listing.error()};
    listing_ = std::move(*listing);
    folder_ = open_log_directory(directory);
    directory_ = directory;
    prefix_ = std::move(prefix);
    first_ = first;
    return {};
}

Result<void> LogBacklog::list_some() {
    constexpr int entries_at_a_time = 512;
    for (int i = 0; i < entries_at_a_time && is_listing(); ++i) {
        const auto name = listing_();
        if (!name) {
            listing_ = nullptr;
            folder_.reset();
        } else if (const auto number = log_file_number(*name, prefix_); number >= first_) {
            // What the task planted here instead of a file is no log.
            const auto status = os::status_at(folder_.get(), *name, os::no_follow);
            if (status && status->is_regular()) add(*number);
        }
    }
    if (heap_.size() > log_files_max) return tl::unexpected{too_many_log_files(directory_)};
    return {};
}

void LogBacklog::add(std::uint64_t number) {
    heap_.push_back(number);
    std::push_heap(heap_.begin(), heap_.end(), comes_later());
}

void LogBacklog::pop() {
    std::pop_heap(heap_.begin(), heap_.end(), comes_later());
    heap_.pop_back();
}

}  // namespace drover::drivers
