#include "io/os/files/tree_walk.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

namespace drover::drivers {
namespace {

// Only a directory with more names keeps a descriptor while the walk is below it.
constexpr std::size_t names_at_once = 32;
constexpr std::size_t open_listings_max = 128;

}  // namespace

TreeWalk::TreeWalk(int root, std::string start) : root_{root}, to_enter_{std::move(start)} {}

void TreeWalk::open_folder() {
    folder_.reset(os::open_beneath(root_, path_.empty() ? "." : path_,
                                   O_RDONLY | os::only_directory | os::no_follow,
                                   os::Steps::no_links));
    if (!folder_.valid() && errno != ENOENT && errno != EXDEV) ++left_out_;
}

void TreeWalk::enter(std::string path) {
    path_ = std::move(path);
    Level& level = levels_.emplace_back(Level{path_.size(), nullptr});
    open_folder();
    if (!folder_.valid()) return;
    if (open_listings_ < open_listings_max) level.listing = os::open_listing(folder_.get());
    ++(level.listing ? open_listings_ : left_out_);
}

void TreeWalk::read_names(Level& level) {
    while (level.listing && level.names.size() < names_at_once) {
        if (auto name = level.listing()) {
            level.names.push_back(std::move(*name));
        } else {
            level.listing = nullptr;
            --open_listings_;
        }
    }
    std::ranges::sort(level.names, std::greater{});
}

std::optional<TreeWalk::Entry> TreeWalk::next() {
    if (auto path = std::exchange(to_enter_, std::nullopt)) enter(std::move(*path));
    while (!levels_.empty()) {
        Level& level = levels_.back();
        if (level.names.empty()) read_names(level);
        if (level.names.empty()) {
            levels_.pop_back();
            folder_.reset();
            continue;
        }
        path_.resize(level.path_bytes);
        if (!folder_.valid()) open_folder();
        std::string name = std::move(level.names.back());
        level.names.pop_back();
        std::string path = path_.empty() ? name : path_ + "/" + name;
        const auto status = os::status_at(folder_.get(), name, os::no_follow);
        if (path.size() > path_bytes_max) {
            ++left_out_;
        } else if (status) {
            if (status->is_directory()) to_enter_ = path;
            return Entry{folder_.get(), std::move(name), std::move(path), *status};
        }
    }
    return std::nullopt;
}

}  // namespace drover::drivers
