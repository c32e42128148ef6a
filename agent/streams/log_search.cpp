#include "agent/streams/log_search.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <deque>
#include <ranges>

#include "drivers/shared/logs/log_reader.hpp"
#include "drivers/shared/logs/log_rotator.hpp"
#include "engine/base/pattern.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/view.pb.h"
#include "io/os/bytes.hpp"
#include "io/os/file_status.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr std::int64_t search_block_bytes = 256 << 10;  // a longer line is searched in parts
constexpr std::size_t shown_line_bytes = 4 << 10, found_bytes_max = 96 << 10,
                      pattern_bytes_max = 1024;
constexpr std::size_t line_overhead_bytes = 64;
constexpr std::uint32_t found_lines_max = 1000, context_lines_max = 10;
constexpr int regex_size_max = 4000;
// An expression may be slow, and other requests wait for this thread.
constexpr Duration search_time_max = std::chrono::seconds{1};

struct LogPosition {
    std::uint64_t file = UINT64_MAX;
    std::int64_t offset{};
};

Result<LogPosition> parse_position(const std::string& text) {
    LogPosition position;
    if (text.empty()) return position;
    const char* const end = text.data() + text.size();
    const auto [colon, error] = std::from_chars(text.data(), end, position.file);
    if (error == std::errc{} && *colon == ':' &&
        std::from_chars(colon + 1, end, position.offset) == std::from_chars_result{end, {}} &&
        position.offset >= 0)
        return position;
    return fail(Errc::invalid_argument, "before is " + drover::quoted(text) +
                                            "; write FILE:OFFSET, as in a response's Before");
}

// Takes lines from the newest to the oldest, and keeps the matches with their context.
class LineCollector {
public:
    LineCollector(const RE2& pattern, const LogSearch& search)
        : pattern_{pattern}, search_{search} {}

    void add(LogPosition at, std::string_view line) {
        read_bytes_ += std::ssize(line) + 1;
        resume_at_ = at;
        re2::StringPiece match;
        const re2::StringPiece whole{line.data(), line.size()};
        if (pattern_.Match(whole, 0, line.size(), RE2::UNANCHORED, &match,
                           line.size() > shown_line_bytes ? 1 : 0)) {
            for (const auto& [position, text] : std::exchange(following_, {}))
                keep(position, text, true);
            keep(at,
                 around(line, match.data() == nullptr
                                  ? 0
                                  : static_cast<std::size_t>(match.data() - line.data())),
                 false);
            ++matches_;
            owed_context_ = search_.context;
        } else if (owed_context_ > 0) {
            --owed_context_;
            keep(at, around(line, 0), true);
        } else if (search_.context > 0) {
            following_.emplace_back(at, around(line, 0));
            if (following_.size() > search_.context) following_.pop_front();
        }
    }

    void finish_file(std::uint64_t number) { resume_at_ = {number, 0}; }

    [[nodiscard]] bool is_full() const {
        return found_bytes_ >= found_bytes_max ||
               (owed_context_ == 0 &&
                (matches_ >= search_.limit || read_bytes_ >= searched_bytes_max));
    }

    [[nodiscard]] schema::LogMatches finish(bool has_more) {
        std::reverse(found_.mutable_lines()->pointer_begin(),
                     found_.mutable_lines()->pointer_end());
        if (has_more)
            found_.set_before(std::to_string(resume_at_.file) + ':' +
                              std::to_string(resume_at_.offset));
        return std::move(found_);
    }

private:
    // Shortens a long line so that the byte at `focus` stays in it.
    static std::string around(std::string_view line, std::size_t focus) {
        const std::size_t skipped = focus < shown_line_bytes / 2 ? 0 : focus - shown_line_bytes / 4;
        const std::string_view rest = tail_text(line, line.size() - skipped);
        return (skipped == 0 ? "" : "...") + std::string{cut_text(rest, shown_line_bytes)} +
               (rest.size() > shown_line_bytes ? "..." : "");
    }

    void keep(LogPosition at, std::string_view text, bool is_context) {
        schema::LogLine& line = *found_.add_lines();
        line.set_file(at.file);
        line.set_offset(at.offset);
        line.set_text(repaired_utf8(text));
        line.set_is_context(is_context);
        found_bytes_ += line.text().size() + line_overhead_bytes;
    }

    const RE2& pattern_;
    const LogSearch& search_;
    schema::LogMatches found_;
    std::deque<std::pair<LogPosition, std::string>> following_;  // context, if a match comes next
    LogPosition resume_at_;
    std::uint32_t matches_{}, owed_context_{};
    std::size_t found_bytes_{};
    std::int64_t read_bytes_{};
};

// Returns the offset of the oldest line that it took.
std::int64_t scan_block(std::string_view block, LogPosition start, LineCollector& collector) {
    const std::size_t size = block.size();
    while (!block.empty() && !collector.is_full()) {
        std::string_view line = block.substr(0, block.size() - (block.ends_with('\n') ? 1 : 0));
        const std::size_t begin = os::find_last_byte(line, '\n') + 1;  // 0 without a newline
        if (begin == 0 && start.offset != 0 && block.size() != size)
            break;  // it begins in the previous block
        block = block.substr(0, begin);
        line.remove_prefix(block.size());
        if (line.ends_with('\r')) line.remove_suffix(1);
        collector.add({start.file, start.offset + std::ssize(block)}, line);
    }
    return start.offset + std::ssize(block);
}

Result<schema::LogMatches> scan_files(const std::string& log_dir, const std::string& prefix,
                                      LogPosition before, LineCollector collector) {
    const auto numbers = drivers::log_file_numbers(log_dir, prefix, drivers::log_files_max);
    if (!numbers) return tl::unexpected{numbers.error()};
    std::optional<Instant> deadline;  // it starts with the first step, so that each call has one
    const auto is_late = [&] {
        if (!deadline) deadline = io::now() + search_time_max;
        return io::now() > *deadline;
    };
    std::string block;
    for (const std::uint64_t number : *numbers | std::views::reverse) {
        if (number > before.file || (number == before.file && before.offset == 0)) continue;
        if (is_late()) return collector.finish(true);
        const std::string name = prefix + "." + std::to_string(number);
        const drivers::UniqueFd in = drivers::open_log_file(log_dir, name, O_RDONLY);
        const int error = errno;
        const auto status = in.valid() ? os::status_of(in.get())
                                       : os::status_of(log_dir + "/" + name, os::no_follow);
        // Log rotation has removed it, or the task has planted something else.
        const std::int64_t size = status && status->is_regular() ? status->size : 0;
        if (size > 0 && !in.valid())
            return drivers::fail_errno("cannot open log file", name, error);
        for (std::int64_t end = std::min(size, number == before.file ? before.offset : INT64_MAX);
             end > 0;) {
            if (collector.is_full()) return collector.finish(true);
            const std::int64_t start = std::max<std::int64_t>(end - search_block_bytes, 0);
            block.resize(static_cast<std::size_t>(end - start));
            const ssize_t count = os::read_at(in.get(), block.data(), block.size(), start);
            if (count < 0) return drivers::fail_errno("cannot read log file", name, errno);
            end = scan_block({block.data(), static_cast<std::size_t>(count)}, {number, start},
                             collector);
            if (end > 0 && is_late()) return collector.finish(true);
        }
        collector.finish_file(number);
    }
    return collector.finish(false);
}

}  // namespace

Result<schema::LogMatches> search_log(const std::string& log_dir, const std::string& task,
                                      const LogSearch& search) {
    if (search.limit == 0 || search.limit > found_lines_max)
        return fail(Errc::invalid_argument,
                    "limit is " + std::to_string(search.limit) + "; write 1 to 1000");
    if (search.context > context_lines_max)
        return fail(Errc::invalid_argument,
                    "context is " + std::to_string(search.context) + "; write 0 to 10");
    if (search.pattern.size() > pattern_bytes_max)
        return fail(Errc::invalid_argument,
                    "the search text is longer than 1024 bytes; shorten it");
    const Pattern read = compile_pattern(
        search.pattern, {.is_literal = !search.is_regex, .ignores_case = !search.is_regex});
    if (!read.compiled) return fail(Errc::invalid_argument, "regex is not valid: " + read.error);
    const RE2& pattern = *read.compiled;
    if (search.is_regex && pattern.ProgramSize() > regex_size_max)
        return fail(Errc::invalid_argument, "regex is too complex; use smaller repetition counts");
    const auto before = parse_position(search.before);
    if (!before) return tl::unexpected{before.error()};
    const auto prefix = drivers::log_prefix_of(
        task, search.is_stderr ? drivers::LogStream::err : drivers::LogStream::out);
    if (!prefix) return tl::unexpected{prefix.error()};
    return scan_files(log_dir, *prefix, *before, {pattern, search});
}

}  // namespace drover::agent
