// See io/os/system_log.hpp. The event log has no facilities.
#include "io/os/system_log.hpp"

#include "io/os/windows/win32.hpp"

namespace drover::os {
namespace {

HANDLE event_source() {
    static const HANDLE source = ::RegisterEventSourceW(nullptr, L"drover");
    return source;
}

}  // namespace

std::string open_system_log(int /*facility*/) {
    return event_source() != nullptr ? ""
                                     : "lines are lost, because the event log cannot be opened";
}

void write_system_log(int /*facility*/, LogSeverity severity, const std::string& line) {
    const WORD type = severity == LogSeverity::error     ? EVENTLOG_ERROR_TYPE
                      : severity == LogSeverity::warning ? EVENTLOG_WARNING_TYPE
                                                         : EVENTLOG_INFORMATION_TYPE;
    const std::wstring text = to_utf16(line);
    const wchar_t* first = text.c_str();
    ::ReportEventW(event_source(), type, 0, 1, nullptr, 1, 0, &first, nullptr);
}

}  // namespace drover::os
