cmake_minimum_required(VERSION 3.16)
project(studio CXX)

find_package(Qt6 REQUIRED COMPONENTS Widgets)
find_package(usher 0.4 REQUIRED)

add_executable(studio WIN32 MACOSX_BUNDLE studio.cpp)
target_compile_features(studio PRIVATE cxx_std_17)
target_link_libraries(studio Qt6::Widgets usher::static)
