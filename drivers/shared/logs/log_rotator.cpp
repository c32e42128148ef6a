#include "drivers/shared/logs/log_rotator.hpp"

#include <cerrno>
#include <charconv>

#include "io/os/file_status.hpp"

namespace drover::drivers {

UniqueFd open_log_directory(const std::string& directory) {
    return UniqueFd{os::open_file(directory, O_RDONLY | os::only_directory | os::no_follow)};
}

// Neither a link nor a pipe that the task may have planted is opened.
UniqueFd open_log_file(const std::string& directory, const std::string& name, int flags) {
    const UniqueFd folder = open_log_directory(directory);
    if (!folder.valid()) return {};
    return UniqueFd{os::open_at(folder.get(), name, flags | os::no_follow | os::no_wait)};
}

Result<os::Listing> list_log_directory(const std::string& directory) {
    const UniqueFd folder = open_log_directory(directory);
    os::Listing listing = folder.valid() ? os::open_listing(folder.get()) : nullptr;
    if (!listing) return fail_errno("cannot list", directory, errno);
    return listing;
}

std::optional<std::uint64_t> log_file_number(std::string_view name, const std::string& prefix) {
    if (!name.starts_with(prefix) || !name.substr(prefix.size()).starts_with('.'))
        return std::nullopt;
    name.remove_prefix(prefix.size() + 1);
    std::uint64_t number = 0;
    std::from_chars(name.data(), name.data() + name.size(), number);
    // Only the spelling we write ourselves: "007" or a number without a successor is not ours.
    if (name != std::to_string(number) || number == UINT64_MAX) return std::nullopt;
    return number;
}

Error too_many_log_files(const std::string& directory) {
    return {Errc::unsupported, directory + " holds more than " + std::to_string(log_files_max) +
                                   " files; remove some, or read one by its name"};
}

Result<std::vector<std::uint64_t>> log_file_numbers(const std::string& directory,
                                                    const std::string& prefix,
                                                    std::size_t entries_max) {
    const auto listing = list_log_directory(directory);
    if (!listing) return tl::unexpected{listing.error()};
    std::vector<std::uint64_t> numbers;
    for (std::size_t entries = 1; const auto name = (*listing)(); ++entries) {
        if (entries > entries_max) return tl::unexpected{too_many_log_files(directory)};
        if (const auto number = log_file_number(*name, prefix)) numbers.push_back(*number);
    }
    std::sort(numbers.begin(), numbers.end());
    return numbers;
}

LogRotator::LogRotator(std::string directory, std::string prefix, LogLimits limits)
    : directory_{std::move(directory)}, prefix_{std::move(prefix)}, limits_{limits} {
    // A limit that nobody set is no wish for files of nothing.
    if (limits_.files_max < 1) limits_.files_max = LogLimits{}.files_max;
    if (limits_.file_size_bytes_max < 1) {
        limits_.file_size_bytes_max = LogLimits{}.file_size_bytes_max;
    }
}

Result<void> LogRotator::open() {
    const auto numbers = log_file_numbers(directory_, prefix_);
    if (!numbers) return tl::unexpected{numbers.error()};
    kept_.assign(numbers->begin(), numbers->end());
    if (auto opened = open_file(kept_.empty() ? 0 : kept_.back()); !opened) return opened;
    remove_old_files();
    return {};
}

Result<void> LogRotator::open_file(std::uint64_t number) {
    const std::string name = prefix_ + "." + std::to_string(number), path = directory_ + "/" + name;
    UniqueFd file = open_log_file(directory_, name, O_WRONLY | O_APPEND | O_CREAT);
    if (!file.valid()) return fail_errno("cannot open log file", path, errno);
    const auto status = os::status_of(file.get());
    if (!status) return fail_errno("cannot examine", path, errno);
    if (!status->is_regular() || status->links > 1) {
        return fail(Errc::conflict, path + " is no plain file of its own; remove it");
    }
    os::set_mode(file.get(), readable_file);  // for a log shipper beside the task
    file_ = std::move(file);
    number_ = number;
    if (kept_.empty() || kept_.back() != number) kept_.push_back(number);
    written_bytes_ = status->size;
    return {};
}

void LogRotator::remove_old_files() {
    const UniqueFd folder = open_log_directory(directory_);
    for (; std::ssize(kept_) > limits_.files_max; kept_.pop_front())
        os::remove_at(folder.get(), prefix_ + "." + std::to_string(kept_.front()));
}

std::size_t LogRotator::share_of(std::string_view bytes) const {
    const std::int64_t room = limits_.file_size_bytes_max - written_bytes_;
    if (room <= 0) return 0;
    if (bytes.size() <= static_cast<std::size_t>(room)) return bytes.size();
    const std::string_view fitting = bytes.substr(0, static_cast<std::size_t>(room));
    const std::size_t newline = fitting.rfind('\n');
    if (newline != std::string_view::npos) return newline + 1;
    const std::size_t line = std::min(bytes.find('\n', fitting.size()), bytes.size());
    const bool fits_a_file = line < static_cast<std::size_t>(limits_.file_size_bytes_max);
    return fits_a_file && written_bytes_ > 0 ? 0 : fitting.size();
}

Result<void> LogRotator::write(std::string_view bytes) {
    while (!bytes.empty()) {
        const std::size_t share = share_of(bytes);
        if (share == 0) {
            if (auto opened = open_file(number_ + 1); !opened) return opened;
            remove_old_files();
            continue;
        }
        const auto part = bytes.substr(0, share);
        if (auto written = write_fully(file_.get(), part, prefix_); !written) return written;
        written_bytes_ += static_cast<std::int64_t>(share);
        bytes.remove_prefix(share);
    }
    return {};
}

}  // namespace drover::drivers
