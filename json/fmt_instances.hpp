// The largest templates of fmt that its shared library lacks, declared as compiled elsewhere: in
// instances.cpp. Only precompiled headers include this file.
#pragma once

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <ctime>
#include <string>

#include "core/base/compiled_once.hpp"

// The signatures are those of version 9.1.
#if FMT_VERSION / 100 == 901 && defined(LOCKSTEP_COMPILE_ONCE) && !defined(__clang__)

#if defined(LOCKSTEP_PART_json_instances)
#define LOCKSTEP_FMT_MEMBER_TEMPLATE
#else
#define LOCKSTEP_FMT_MEMBER_TEMPLATE template <>
#endif

#define LOCKSTEP_FMT_FORMATTER(Type)                                                            \
  LOCKSTEP_COMPILED_IN(json_instances,                                                          \
                       LOCKSTEP_FMT_MEMBER_TEMPLATE fmt::appender fmt::formatter<Type>::format( \
                           const Type&, fmt::format_context&) const)

LOCKSTEP_FMT_FORMATTER(std::string);
LOCKSTEP_FMT_FORMATTER(std::string_view);
LOCKSTEP_FMT_FORMATTER(std::tm);
LOCKSTEP_COMPILED_IN(json_instances,
                     void fmt::detail::vformat_to<char>(fmt::detail::buffer<char>&,
                                                        fmt::string_view, fmt::format_args,
                                                        fmt::detail::locale_ref));

#endif
